import { join } from "node:path";
import type { Logger } from "pino";
import type { NodeOptions } from "../controller/contracts/node-start.ts";
import { AGENT_PATHS, type AgentPaths, OWN_AGENT_DIR } from "../io/agents/agent-lookup.ts";
import { traceDirectory } from "../io/agents/agent-traces.ts";
import { AgentExecutor } from "../io/executor/agent-executor.ts";
import { Guardian } from "../io/guardian/guardian.ts";
import type { Definition } from "../model/definition/definition.ts";
import { primitivesIn } from "../model/definition/policy-definition.ts";
import type { Driver } from "./driver.ts";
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
  return { ocfRoot: AGENT_PATHS.ocfRoot, runDir, helperDir: HELPERS, nodeJs, askAgents: true };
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
