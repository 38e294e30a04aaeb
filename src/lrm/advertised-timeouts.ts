import { parseDuration } from "../core/written-duration.ts";
import type { AgentMetaData } from "../model/agents/agent-meta-data.ts";
import type { AgentTimeouts } from "../model/agents/operation.ts";

/** No agent asks for more; one that does has made a mistake. */
const TIMEOUT_MAX_MS = 24 * 3_600_000;

/**
 * How long an agent wants its operations to take at most (OCF 1.1, "actions"), in milliseconds. Deeper
 * checks are asked for by name and interval, and have a timeout of their own then.
 */
export function advertisedTimeouts({ actions }: AgentMetaData): Readonly<Record<string, number>> {
  const found: Record<string, number> = {};
  for (const { name, timeout, depth = "0" } of actions) {
    const wanted = timeout === undefined ? undefined : parseDuration(timeout);
    if (wanted === undefined || wanted > TIMEOUT_MAX_MS || depth !== "0") continue;
    found[name] = Math.max(found[name] ?? 0, Math.round(wanted));
  }
  return found;
}

/**
 * Of what does not describe itself. systemd gives a unit 90 s by default (systemd-system.conf(5),
 * DefaultTimeoutStartSec=), so Pacemaker gives it 100 (lib/services/systemd.c, METADATA_FORMAT). A plain
 * command is started as by the agent `service`.
 */
const CLASS_TIMEOUTS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  systemd: { start: 100_000, stop: 100_000 },
  service: { start: 100_000, stop: 100_000 },
  exec: { start: 60_000 },
};

/** What agents of this name want for an operation, of all that a node has learnt. */
export function timeoutOf(
  known: AgentTimeouts | undefined,
  agent: { readonly class: string; readonly provider?: string; readonly type: string },
  operation: string,
): number | undefined {
  const wanted = (known?.[agentKey(agent)] ?? CLASS_TIMEOUTS[agent.class])?.[operation];
  return typeof wanted === "number" && Number.isFinite(wanted) ? wanted : undefined;
}

export function agentKey(agent: {
  readonly class: string;
  readonly provider?: string;
  readonly type: string;
}): string {
  return `${agent.class}:${agent.provider ?? ""}:${agent.type}`;
}
