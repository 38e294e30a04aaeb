import { createHash } from "node:crypto";
import type { AgentMetaData } from "../model/agents/agent-meta-data.ts";
import type {
  AgentCommand,
  AgentOutcome,
  AgentTimeouts,
  OperationRequest,
} from "../model/agents/operation.ts";
import { digestText } from "../model/agents/parameter-digest.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";
import { advertisedTimeouts, agentKey } from "./advertised-timeouts.ts";
import { type AgentEnvironment, ocfEnvironment } from "./ocf-environment.ts";
import { parseMetaData } from "./ocf-metadata.ts";

const META_DATA_TIMEOUT_MS = 20_000;

/** Recorded with a result, to decide later whether a change needs a restart. */
export type RestartParts = Pick<OperationRequest, "restartDigest" | "forceRestart">;

const NOTHING: RestartParts = {};

/**
 * Caches agent meta-data. It is requested once per OCF agent, alongside the agent's first
 * operation. That is usually a probe, so the answer arrives before the start is recorded. The
 * meta-data lists the parameters that `reload-agent` can change (OCF 1.1, "reloadable"). An agent
 * without valid meta-data cannot reload.
 */
export class AgentKnowledge {
  readonly #environment: AgentEnvironment;
  /** By agent. The value is undefined while the request is pending, or if it failed. */
  readonly #known = new Map<string, AgentMetaData | undefined>();
  readonly #asked = new Map<number, string>();
  /** Replaced whenever an agent has answered; undefined before the first. */
  #timeouts: AgentTimeouts | undefined;

  constructor(environment: AgentEnvironment) {
    this.#environment = environment;
  }

  /** Returns the meta-data command for an agent that has not been asked yet. */
  question(agent: AgentName, nextRunId: () => number): AgentCommand | undefined {
    const name = agentKey(agent);
    const asks = this.#environment.askAgents === true && agent.class === "ocf";
    if (!asks || this.#known.has(name)) return undefined;
    this.#known.set(name, undefined);
    const runId = nextRunId();
    this.#asked.set(runId, name);
    const [resource, operation] = [name, "meta-data"];
    const nothing = { intervalMs: 0, timeoutMs: META_DATA_TIMEOUT_MS, params: {}, meta: {} };
    const env = ocfEnvironment(this.#environment, { resource, agent, operation, ...nothing });
    const { timeoutMs, params } = nothing;
    return { runId, agent, action: operation, resource, env, params, timeoutMs };
  }

  /** Handles the result of a meta-data run; returns false for other runs. */
  learn(runId: number, outcome: AgentOutcome): boolean {
    const name = this.#asked.get(runId);
    if (name === undefined) return false;
    this.#asked.delete(runId);
    const parsed = outcome.rc === 0 ? parseMetaData(outcome.stdout) : undefined;
    if (!parsed?.ok) return true;
    this.#known.set(name, parsed.metaData);
    this.#timeouts = { ...this.#timeouts, [name]: advertisedTimeouts(parsed.metaData) };
    return true;
  }

  /** The timeouts that the known agents advertise. */
  timeouts(): AgentTimeouts | undefined {
    return this.#timeouts;
  }

  /**
   * The parameters whose change needs a restart, and a digest of their values, in Pacemaker's
   * format (`op-force-restart`, `op-restart-digest`). Empty for an agent that cannot reload, where
   * every change needs a restart.
   */
  restartParts({ agent, intervalMs, params }: OperationRequest): RestartParts {
    const metaData = this.#known.get(agentKey(agent));
    if (intervalMs > 0 || metaData === undefined || !canReload(metaData)) return NOTHING;
    const names = metaData.parameters.filter((each) => !each.reloadable).map(({ name }) => name);
    const values = names.flatMap((name) => {
      const value = params[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    const text = digestText(new Map(values));
    return {
      forceRestart: ` ${names.join(" ")} `,
      restartDigest: createHash("md5").update(text).digest("hex"),
    };
  }
}

function canReload({ actions, parameters }: AgentMetaData): boolean {
  const offers = actions.some(({ name }) => name === "reload-agent");
  return offers && parameters.some(({ reloadable }) => reloadable);
}
