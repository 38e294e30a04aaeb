import { join } from "node:path";
import type { Logger } from "pino";
import type { NodeOptions } from "../controller/contracts/node-start.ts";
import { parseDuration } from "../core/written-duration.ts";
import { AGENT_PATHS, type AgentPaths, OWN_AGENT_DIR } from "../io/agents/agent-lookup.ts";
import { traceDirectory } from "../io/agents/agent-traces.ts";
import { AgentExecutor } from "../io/executor/agent-executor.ts";
import { Guardian } from "../io/guardian/guardian.ts";
import type { Definition } from "../model/definition/definition.ts";
import { primitivesIn } from "../model/definition/policy-definition.ts";
import { DAEMON_EXIT } from "./common/exit-codes.ts";
import type { Driver } from "./driver.ts";
import { StartFailure } from "./preparation.ts";
import { guardianGraceMs, type RealWorld } from "./real-world.ts";

interface Directories {
  readonly stateDir: string;
  readonly runDir: string;
  readonly agentDirs: readonly string[];
}

/** The commands by which agents talk to the cluster. */
const HELPERS = `${OWN_AGENT_DIR}/helpers`;

/** The executor and the guardian must find the same agents. */
export function agentPaths({ agentDirs }: Directories): AgentPaths {
  return { ...AGENT_PATHS, agentDirs: [...agentDirs, OWN_AGENT_DIR] };
}

/** The environment of agents that describes this installation. */
export function agentEnvironment(runDir: string): NodeOptions["environment"] {
  const nodeJs = process.execPath;
  return {
    ocfRoot: AGENT_PATHS.ocfRoot,
    runDir,
    helperDir: HELPERS,
    nodeJs,
    askAgents: true,
    addressLifetimeSeconds: addressLifetime(process.env["PACELINE_ADDRESS_LIFETIME"] || "0"),
  };
}

/** Returns whole seconds. The minimum leaves time to replace the address helper. */
function addressLifetime(text: string): number {
  const ms = parseDuration(text) ?? -1;
  if (ms === 0 || (ms >= 3_000 && ms <= 3_600_000)) return Math.ceil(ms / 1_000);
  const message = `PACELINE_ADDRESS_LIFETIME must be a duration from 3s to 1h, or 0 for none, not ${JSON.stringify(text)}`;
  throw new StartFailure(message, DAEMON_EXIT.stayDown);
}

export function makeGuardian(
  options: Directories,
  { messaging }: Definition,
  log: Logger,
): Guardian {
  return new Guardian({
    runDir: options.runDir,
    helperDir: HELPERS,
    paths: agentPaths(options),
    graceMs: guardianGraceMs(messaging.advertIntervalMs),
    warn: (message) => log.warn({ event: "guardian" }, message),
  });
}

export function makeExecutor(
  options: Directories,
  { policy }: Definition,
  world: RealWorld,
  driver: Driver,
): AgentExecutor {
  const { runDir, stateDir } = options;
  const executor = new AgentExecutor({
    ...agentPaths(options),
    helperDir: HELPERS,
    runnerDir: join(runDir, "agent-runs"),
    traceDir: traceDirectory(stateDir),
    onDone: (runId, outcome) => world.agentDone(runId, outcome),
    onClaim: (claim) => driver.push({ kind: "address-claimed", claim }),
  });
  executor.prepare(
    policy.resources.flatMap(primitivesIn).some(({ agent }) => agent?.type === "vip"),
  );
  return executor;
}
