/** Times are in milliseconds of CLOCK_MONOTONIC. */
export interface ConfirmedWrite {
  /** Begins with the name of the client. */
  readonly key: string;
  /** Identifies one run of one server. */
  readonly server: string;
  readonly sentAt: number;
  readonly confirmedAt: number;
}

/** All network namespaces share this clock. */
export function now(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Describes the confirmed writes that a copy lacks. */
export function findLostWrites(
  writes: readonly ConfirmedWrite[],
  keys: ReadonlySet<string>,
): string | undefined {
  const lost = writes.filter(({ key }) => !keys.has(key));
  if (lost.length === 0) return undefined;
  return `${lost.length} confirmed writes, the first being ${lost[0]!.key} from ${lost[0]!.server}`;
}

/** Describes the keys that a copy has although their removal was confirmed. */
export function findReturnedKeys(
  removals: ReadonlyMap<string, "confirmed" | "unknown">,
  keys: ReadonlySet<string>,
): string | undefined {
  const returned = [...keys].filter((key) => removals.get(key) === "confirmed");
  if (returned.length === 0) return undefined;
  return `the confirmed removal of ${returned.length} keys, the first being ${returned[0]}`;
}

/**
 * Finds two servers of which each confirmed a write that was sent after the other had confirmed one. A
 * delayed reply cannot cause that. This assumes that a demotion restarts the server.
 */
export function findTwoPrimaries(writes: readonly ConfirmedWrite[]): string | undefined {
  const terms = new Map<string, { from: number; to: number }>();
  for (const { server, sentAt, confirmedAt } of writes) {
    const { from, to } = terms.get(server) ?? { from: confirmedAt, to: sentAt };
    terms.set(server, { from: Math.min(from, confirmedAt), to: Math.max(to, sentAt) });
  }
  for (const [one, a] of terms) {
    for (const [other, b] of terms) {
      if (one !== other && a.from < b.to && b.from < a.to) return `${one} and ${other}`;
    }
  }
  return undefined;
}

/** The longest time between two confirmations that ends after `since`. */
export function longestGapMs(writes: readonly ConfirmedWrite[], since: number): number {
  const times = writes.map(({ confirmedAt }) => confirmedAt).sort((a, b) => a - b);
  return times.reduce(
    (gap, at, i) => (at > since ? Math.max(gap, at - (times[i - 1] ?? since)) : gap),
    0,
  );
}
