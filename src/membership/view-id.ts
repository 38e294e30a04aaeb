/**
 * The content of a view id: `COUNTER.FORMER`, then `+1` or `+2` if it was relayed, then `!a,b` if nodes are
 * excluded, or `!a,b;c` if those form several groups. A node advertises the decision that it acts on, so its
 * neighbours know its members.
 */
export interface ViewDecision {
  readonly counter: number;
  readonly former: string;
  /** The number of relays since `former`, the node that formed the view. */
  readonly hops: number;
  readonly excluded: Exclusions;
}

/** The excluded nodes. Each group is a separate view, and the first is the largest. */
export type Exclusions = readonly (readonly string[])[];

/** Without this limit, old decisions would circulate forever. */
export const HOPS_MAX = 2;

export function formatViewId(
  counter: number,
  former: string,
  excluded: Exclusions,
  hops = 0,
): string {
  const base = `${counter}.${former}${hops === 0 ? "" : `+${hops}`}`;
  return excluded.length === 0
    ? base
    : `${base}!${excluded.map((group) => group.join(",")).join(";")}`;
}

/** Returns undefined if the text is not a view id. */
export function parseViewId(text: string): ViewDecision | undefined {
  const match = /^(\d+)\.([^!+]*)(?:\+(\d+))?(?:!(.*))?$/.exec(text);
  if (match === null) return undefined;
  const [, counter, former, hops, excluded] = match;
  const groups = excluded === undefined || excluded === "" ? [] : excluded.split(";");
  return {
    counter: Number(counter),
    former: former ?? "",
    hops: Number(hops ?? 0),
    excluded: groups.map((group) => group.split(",")),
  };
}

/** Whether both are in one view by these exclusions. */
export function areTogether(excluded: Exclusions, a: string, b: string): boolean {
  return excluded.every((group) => group.includes(a) === group.includes(b));
}
