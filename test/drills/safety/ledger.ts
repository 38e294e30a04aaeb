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
