import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { parameterProblems } from "../config/checks/agent-param-checks.ts";
import { installHint, suggestAgent } from "../config/checks/agent-presence-checks.ts";
import type { Millis } from "../core/units.ts";
import { type AgentPaths, OWN_AGENT_DIR } from "../io/agents/agent-lookup.ts";
import { withParamFiles } from "../io/agents/param-files.ts";
import { findAgent } from "../io/executor/agent-catalog.ts";
import { installedNames } from "../io/executor/agent-presence.ts";
import { readNetwork } from "../io/host/network-watch.ts";
import { readGateways } from "../io/host/route-files.ts";
import { runProgram } from "../io/process/run-program.ts";
import { STANDARD_PATH } from "../io/process/start-process.ts";
import { ocfEnvironment } from "../lrm/ocf-environment.ts";
import { parseMetaData } from "../lrm/ocf-metadata.ts";
import { agentExitReason, recordedOutcome } from "../lrm/ocf-outcome.ts";
import type { AgentMetaData } from "../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../model/agents/agent-name.ts";
import { OCF } from "../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../model/agents/operation.ts";
import type { ResourceCheck, ResourceSetup, SetupProblem } from "../model/agents/resource-check.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";
import { AddressReview } from "./address-review.ts";
import { commandProblem } from "./check-trial.ts";

export interface CheckingHost {
  readonly node: string;
  readonly runDir: string;
  readonly paths: AgentPaths;
  /** Runs an agent without the LRM, so that the run enters no history and waits for no operation. */
  run(command: Omit<AgentCommand, "runId">): Promise<AgentOutcome>;
}

/** For all resources together. The node that forwards the request waits twice as long. */
const LIMIT_MS: Millis = 10_000;
const AT_ONCE = 3;
/** A command that runs this long could be executed. */
const COMMAND_MS: Millis = 1_000;
const VALIDATE = "validate-all";

/**
 * The validation of these agents changes the running service. pgsql rewrites postgresql.conf, which can turn off
 * synchronous replication, and slapd changes the owner of the directory of its pid file.
 */
const HAS_SIDE_EFFECTS: ReadonlySet<string> = new Set(["pgsql", "slapd"]);

type Result = Omit<ResourceCheck, "resource" | "node">;

const NOT_RUN: Result = { validation: "not-run", problems: [] };

/** Checks whether this node could run the resources of a definition that is not committed yet. */
export async function checkSetups(
  host: CheckingHost,
  setups: readonly ResourceSetup[],
  limitMs = LIMIT_MS,
): Promise<ResourceCheck[]> {
  const scratchDir = await mkdtemp(join(host.runDir, "validation-"));
  const checker = new ResourceChecker(host, scratchDir, performance.now() + limitMs);
  const checks: ResourceCheck[] = [];
  const queue = setups.entries();
  const work = async (): Promise<void> => {
    for (const [index, setup] of queue) {
      checks[index] = {
        resource: setup.resource,
        node: host.node,
        ...(await checker.check(setup)),
      };
    }
  };
  try {
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    return checks;
  } finally {
    await rm(scratchDir, { recursive: true, force: true });
  }
}

class ResourceChecker {
  readonly #host: CheckingHost;
  readonly #scratchDir: string;
  readonly #deadline: number;
  readonly #metaData = new Map<string, Promise<AgentMetaData | undefined>>();
  #addresses: Promise<AddressReview | undefined> | undefined;
  #installed: readonly string[] | undefined;

  constructor(host: CheckingHost, scratchDir: string, deadline: number) {
    this.#host = host;
    this.#scratchDir = scratchDir;
    this.#deadline = deadline;
  }

  async check(setup: ResourceSetup): Promise<Result> {
    const { agent, params } = setup;
    const missing =
      (await this.#missingUnit(setup)) ??
      this.#missingAgent(agent) ??
      this.#missingFile(setup) ??
      (await this.#missingInterface(setup)) ??
      (await this.#brokenCheck(setup));
    if (missing !== undefined) return { ...NOT_RUN, problems: [missing] };
    if (this.#remainingMs() <= 0) return { ...NOT_RUN, unchecked: "time-limit" };
    if (agent.class !== "ocf" && agent.class !== "exec") return NOT_RUN;
    const metaData = agent.class === "ocf" ? await this.#describe(agent) : undefined;
    const problems = metaData === undefined ? [] : parameterProblems(agent, params, metaData);
    const ofAddresses = await this.#addressProblems(setup);
    const result = await this.#validate(setup, metaData);
    return { ...result, problems: [...problems, ...ofAddresses, ...result.problems] };
  }

  async #addressProblems({ addresses = [] }: ResourceSetup): Promise<SetupProblem[]> {
    if (addresses.length === 0) return [];
    this.#addresses ??= readNetwork(Math.max(1, this.#remainingMs())).then(
      (state) => state && new AddressReview(state, readGateways()),
    );
    const review = await this.#addresses;
    return addresses.flatMap((each) => review?.problemOf(each) ?? []);
  }

  #missingAgent(agent: AgentName): SetupProblem | undefined {
    const found = findAgent(agent, this.#host.paths);
    if (!(found instanceof Error)) return undefined;
    this.#installed ??= installedNames(this.#host.paths);
    const near = agent.class === "ocf" ? suggestAgent(agent, this.#installed) : undefined;
    const hint = near === undefined ? installHint(agent) : `did you mean ${near}?`;
    return { code: "AGENT_MISSING", message: found.message, hint };
  }

  async #missingUnit(setup: ResourceSetup): Promise<SetupProblem | undefined> {
    const type = unitOf(setup, this.#host.paths);
    if (!type) return undefined;
    const agent = { class: "systemd", type };
    const outcome = await this.#run({ ...setup, agent }, VALIDATE);
    if (outcome?.rc !== OCF.notInstalled && outcome?.rc !== OCF.notConfigured) return undefined;
    return { code: "UNIT_MISSING", message: reasonOf(outcome), hint: installHint(agent) };
  }

  #missingFile(setup: ResourceSetup): SetupProblem | undefined {
    const start = withParamFiles({ ...this.#command(setup, "start"), runId: 0 });
    if (!("problem" in start)) return undefined;
    const hint = "copy the file to every node that may run the resource";
    return { code: "FILE_MISSING", message: start.problem, hint };
  }

  async #missingInterface({ nic }: ResourceSetup): Promise<SetupProblem | undefined> {
    if (nic === undefined) return undefined;
    const lines = (await readFile("/proc/net/dev", "utf8")).split("\n");
    const timeoutMs = this.#remainingMs();
    if (timeoutMs <= 0 || lines.some((line) => line.trim().startsWith(`${nic}:`))) return undefined;
    // That list lacks the alternative names of interfaces.
    const { code } = await runProgram(["ip", "link", "show", "dev", nic], {
      env: { PATH: STANDARD_PATH },
      timeoutMs,
    });
    if (code !== 1) return undefined;
    return {
      code: "INTERFACE_MISSING",
      message: `there is no interface ${nic}`,
      hint: "`ip link` lists them",
    };
  }

  /** The agent `service` waits in its start until the check passes. */
  async #brokenCheck(setup: ResourceSetup): Promise<SetupProblem | undefined> {
    const command = setup.params["check"];
    if (!command || formatAgentName(setup.agent) !== "ocf:paceline:service") return undefined;
    const { env, timeoutMs } = this.#command(setup, "monitor");
    if (timeoutMs <= 0) return undefined;
    const problem = await commandProblem(command, env, Math.min(timeoutMs, COMMAND_MS));
    return problem?.code === "CHECK_NOT_EXECUTABLE" ? problem : undefined;
  }

  #describe(agent: AgentName): Promise<AgentMetaData | undefined> {
    const read = async (): Promise<AgentMetaData | undefined> => {
      const outcome = await this.#run(
        { resource: "none", agent, params: {}, meta: {} },
        "meta-data",
      );
      const parsed = outcome?.rc === OCF.success ? parseMetaData(outcome.stdout) : undefined;
      return parsed?.ok ? parsed.metaData : undefined;
    };
    const name = formatAgentName(agent);
    const metaData = this.#metaData.get(name) ?? read();
    this.#metaData.set(name, metaData);
    return metaData;
  }

  async #validate(setup: ResourceSetup, metaData: AgentMetaData | undefined): Promise<Result> {
    if (HAS_SIDE_EFFECTS.has(setup.agent.type)) return { ...NOT_RUN, unchecked: "side-effects" };
    const outcome = await this.#run(setup, VALIDATE);
    if (outcome === undefined) return { ...NOT_RUN, unchecked: "time-limit" };
    if (outcome.rc === OCF.success) return { validation: "passed", problems: [] };
    if (outcome.reason === "not-started" && outcome.rc === OCF.notInstalled) {
      const hint = installHint(setup.agent);
      return {
        ...NOT_RUN,
        problems: [{ code: "AGENT_MISSING", message: reasonOf(outcome), hint }],
      };
    }
    if (isUnsupported(outcome, metaData)) return NOT_RUN;
    const message = `${VALIDATE} failed: ${reasonOf(outcome)}`;
    const hint =
      "check the parameters; this is harmless if the agent only misses something that another resource provides";
    return { validation: "failed", problems: [{ code: "VALIDATION_FAILED", message, hint }] };
  }

  /** Returns undefined if the time is up. */
  async #run(setup: ResourceSetup, action: string): Promise<AgentOutcome | undefined> {
    const command = this.#command(setup, action);
    if (command.timeoutMs <= 0) return undefined;
    const outcome = await this.#host.run(command);
    return outcome.reason === "timeout" ? undefined : outcome;
  }

  /**
   * The scratch directory hides the daemon and the state files of the running instance. It also keeps the guardian
   * and a restarted daemon from treating this run as an operation of the resource.
   */
  #command(setup: ResourceSetup, action: string): Omit<AgentCommand, "runId"> {
    const { node, paths } = this.#host;
    const { resource, agent, params } = setup;
    const timeoutMs = this.#remainingMs();
    const meta = Object.fromEntries(
      Object.entries(setup.meta).map(([name, value]) => [`CRM_meta_${name}`, value]),
    );
    const installation = {
      node,
      ocfRoot: paths.ocfRoot,
      runDir: this.#scratchDir,
      helperDir: `${OWN_AGENT_DIR}/helpers`,
      nodeJs: process.execPath,
    };
    const env = {
      ...ocfEnvironment(installation, {
        ...setup,
        meta,
        operation: action,
        intervalMs: 0,
        timeoutMs,
      }),
      HA_RSCTMP: this.#scratchDir,
      // As under the guardian, helper commands answer from the environment and change nothing.
      PACELINE_GUARDIAN: "1",
      // At this level, agents validate the host as well as the parameters.
      OCF_CHECK_LEVEL: "10",
    };
    return { resource, agent, params, action, env, timeoutMs };
  }

  #remainingMs(): Millis {
    return Math.floor(this.#deadline - performance.now());
  }
}

/** The systemd unit that the resource would start on this host. */
function unitOf({ agent, params }: ResourceSetup, paths: AgentPaths): string | undefined {
  if (agent.class === "systemd") return agent.type;
  if (agent.class === "service")
    return existsSync(join(paths.initDir, agent.type)) ? undefined : agent.type;
  if (formatAgentName(agent) !== "ocf:paceline:service") return undefined;
  return params["command"] && !existsSync(paths.systemdMark) ? undefined : params["unit"];
}

/** The action is optional, and some agents answer an unknown action with a usage error. */
function isUnsupported(
  { rc, stdout, stderr }: AgentOutcome,
  metaData: AgentMetaData | undefined,
): boolean {
  if (rc === OCF.unimplemented) return true;
  if (metaData?.actions.some(({ name }) => name === VALIDATE)) return false;
  return agentExitReason(stderr) === "" && /^usage\b/im.test(`${stdout}\n${stderr}`);
}

function reasonOf(outcome: AgentOutcome): string {
  return recordedOutcome(outcome, LIMIT_MS).exitReason || `exit code ${outcome.rc}`;
}
