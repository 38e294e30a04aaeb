/** A fence device has cut the power of a running machine. */
export interface PowerCut {
  readonly by: string;
  readonly target: string;
  readonly orderedAt: number;
  readonly at: number;
}

/** Describes two nodes whose orders against each other were both under way, and both took effect. */
export function findMutualFencing(cuts: readonly PowerCut[]): string | undefined {
  const crosses = (a: PowerCut, b: PowerCut): boolean =>
    a !== b && a.by === b.target && b.by === a.target && a.orderedAt <= b.at && b.orderedAt <= a.at;
  const cut = cuts.find((a) => cuts.some((b) => crosses(a, b)));
  return cut && `${cut.by} and ${cut.target} fenced each other`;
}
