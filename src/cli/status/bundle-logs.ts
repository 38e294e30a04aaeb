import type { Millis, WallTime } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { parseLog } from "../../io/log/log-lines.ts";
import { readLog } from "../../io/log/recent-log.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { incidentsOf } from "../../monitoring/incidents.ts";
import type { CliContext } from "../common/cli-context.ts";
import { shownError } from "../common/cli-error.ts";

/** The period of logs to collect before and after an incident. */
const MARGIN_MS: Millis = 10 * 60_000;
/** The period of logs to collect if there was no incident. */
const RECENT_MS: Millis = 60 * 60_000;

/**
 * Limits concurrent requests, so that logs of a megabyte each do not congest the cluster's links.
 */
const AT_ONCE = 3;

/** Longer than the daemon's own timeout for a peer's reply. */
const PATIENCE_MS: Millis = 30_000;

export interface LogSpan {
  readonly from: WallTime;
  readonly to: WallTime;
}

export interface ClusterLog {
  /** The logs of all nodes, merged by timestamp. */
  readonly text: string;
  /** The nodes whose logs are missing. `problems` gives the reasons. */
  readonly missing: readonly string[];
  readonly problems: readonly string[];
}

/** The time around the last incident. */
export function logSpan(timeline: readonly TimelineEntry[] = [], now: WallTime): LogSpan {
  const [last] = incidentsOf(timeline);
  const [from, to] =
    last === undefined
      ? [now - RECENT_MS, now]
      : [last.from - MARGIN_MS, (last.to ?? now) + MARGIN_MS];
  return { from: Math.floor(from), to: Math.ceil(to) };
}

/** Reads only this host's log, for when the daemon does not answer. */
export async function ownLog({ runDir }: CliContext, span: LogSpan): Promise<ClusterLog> {
  const text = await readLog(runDir, span.from, span.to);
  return { text, missing: [], problems: [] };
}

/** Collects the logs of all nodes through the local daemon. */
export async function clusterLog(
  context: CliContext,
  client: ControlClient,
  status: StatusReport | undefined,
  span: LogSpan,
): Promise<ClusterLog> {
  const self = status?.node;
  const others = (status?.nodes ?? []).map(({ name }) => name).filter((name) => name !== self);
  const answer = await client.request({ method: "log", ...span }).catch(() => undefined);
  // The files still have the log if the daemon does not answer.
  const own = answer?.text ?? (await ownLog(context, span)).text;
  const texts = new Map([[self ?? "this node", own]]);
  const problems = new Map<string, string>();
  const ask = async (node: string): Promise<void> => {
    try {
      const options = { timeoutMs: PATIENCE_MS };
      texts.set(node, (await client.request({ method: "log", node, ...span }, options)).text);
    } catch (error) {
      problems.set(node, shownError(error).message);
    }
  };
  const waiting = [...others];
  const inTurn = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await ask(next);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, inTurn));
  const missing = others.filter((name) => problems.has(name));
  return {
    text: merged(texts),
    missing,
    problems: missing.map((name) => `log of ${name}: ${problems.get(name)}`),
  };
}

/** Merges the logs by time, with their prefaces first. */
function merged(texts: ReadonlyMap<string, string>): string {
  const logs = [...texts].map(([node, text]) => ({ node, ...parseLog(text) }));
  const prefaces = logs.flatMap(({ node, preface }) =>
    preface === "" ? [] : [`log of ${node}: ${preface.trimEnd()}\n`],
  );
  const messages = logs.flatMap((log) => log.messages).sort((a, b) => a.at - b.at);
  return [...prefaces, ...messages.map(({ text }) => text)].join("");
}
