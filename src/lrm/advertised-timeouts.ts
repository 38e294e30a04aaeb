import { parseDuration } from "../core/written-duration.ts";
import type { AgentMetaData } from "../model/agents/agent-meta-data.ts";
import type { AgentTimeouts } from "../model/agents/operation.ts";

/** A longer advertised timeout is treated as a mistake. */
const TIMEOUT_MAX_MS = 24 * 3_600_000;

/**
 * The timeouts that an agent advertises (OCF 1.1, "actions"), in milliseconds. Deeper monitors are
 * skipped: they are configured explicitly, with their own timeout.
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
 * Timeouts for agent classes without meta-data. systemd allows a unit 90 s by default
 * (systemd-system.conf(5), DefaultTimeoutStartSec=), so Pacemaker allows 100 s
 * (lib/services/systemd.c, METADATA_FORMAT). A plain command gets the timeout of the `service`
 * agent.
 */
const CLASS_TIMEOUTS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  systemd: { start: 100_000, stop: 100_000 },
  service: { start: 100_000, stop: 100_000 },
  exec: { start: 60_000 },
};

/** The timeout that an agent advertises for an operation, if known. */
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
