/** A service writes every 20 ms. On a busy host, its last write may still be this old. */
export const FRESH_MS = 2_000;

/** One write of the ledger agent's service. */
export interface LedgerEntry {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly node: string;
  /** Identifies one run of the service. */
  readonly writer: string;
}

export function parseLedger(text: string): LedgerEntry[] {
  return [...text.matchAll(/^(\d+)[.,](\d{3})\d* (\S+) (\d+)\n/gm)].map(
    ([, seconds, ms, node, pid]) => ({
      at: Number(`${seconds}${ms}`),
      node: node!,
      writer: `${node}/${pid}`,
    }),
  );
}

/** Describes the first write of a service that already had a successor. Uses the order of appends, not clocks. */
export function findSecondWriter(entries: readonly LedgerEntry[]): string | undefined {
  const replaced = new Set<string>();
  for (const [index, entry] of entries.entries()) {
    const previous = entries[index - 1];
    if (previous === undefined || previous.writer === entry.writer) continue;
    if (replaced.has(entry.writer)) {
      return `${entry.node} and ${previous.node} at ${new Date(entry.at).toISOString()}`;
    }
    replaced.add(previous.writer);
  }
  return undefined;
}

/** The time from a writer's first write to its last. */
export interface WriterRun {
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

/** Joins the consecutive writes of each writer. */
export function runsIn(entries: readonly LedgerEntry[]): WriterRun[] {
  const runs: WriterRun[] = [];
  for (const [index, { at, node, writer }] of entries.entries()) {
    const continued = entries[index - 1]?.writer === writer ? runs.pop() : undefined;
    runs.push({ node, from: continued?.from ?? at, to: at });
  }
  return runs;
}

/** How often the service has changed its node. */
export function movesIn(entries: readonly LedgerEntry[]): number {
  return entries.filter(({ node }, index) => index > 0 && entries[index - 1]!.node !== node).length;
}
