import type { LedgerEntry } from "./ledger.ts";

export interface Gap {
  readonly from: number;
  readonly to: number;
}

/** The longest pause of a service that needs no page. A daemon that has just started waits longer before it pages. */
const LASTING_MS = { watched: 20_000, afterBoot: 75_000 };

/** The pauses in a ledger that began after `since` and must page. Some daemon has been running since `watchedFrom`. */
export function lastingOutages(
  writes: readonly Pick<LedgerEntry, "at">[],
  since: number,
  watchedFrom: number,
): Gap[] {
  return writes.slice(1).flatMap(({ at: to }, index) => {
    const from = writes[index]!.at;
    const limit = from > watchedFrom ? LASTING_MS.watched : LASTING_MS.afterBoot;
    return from >= since && to - from > limit ? { from, to } : [];
  });
}

/** The first write of a service may follow the end of its start by this much. */
const SLACK_MS = 2_000;

/** Whether the page was open when the outage was about to end. As in `page.sh`, any `stable:0` resolves it. */
export function isPaged({ to }: Gap, pages: string): boolean {
  const last = [...pages.matchAll(/^(\d+) (\S+)$/gm)].findLast(
    ([, at]) => Number(at) < to - SLACK_MS,
  );
  return last !== undefined && last[2] !== "stable:0";
}
