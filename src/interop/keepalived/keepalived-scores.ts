import { ineffectiveCheckRemark } from "./keepalived-tracking.ts";

type Plain = Record<string, unknown>;

export interface Scored {
  readonly node: string;
  readonly priority: number;
  /** When this host preempts another. */
  readonly failback: string;
}

/** The placement of a resource: its settings, plus constraints if `prefer` cannot express it. */
export interface Placing {
  readonly settings: Plain;
  readonly constraints: readonly Plain[];
}

/** The score difference between consecutive nodes in `prefer`. */
const PLACE = 10;

/**
 * Reproduces keepalived's placement: the highest priority wins, a weighted check adjusts the
 * priority, and a failed check without a weight excludes the host. `tracked` maps checks to
 * weights. Only the difference between passing and failing matters, so weights are written as
 * positive numbers.
 */
export function placingOf(
  resource: string,
  scored: readonly Scored[],
  tracked: ReadonlyMap<string, number>,
  remarks: string[],
): Placing {
  const ordered = [...scored].sort((a, b) => b.priority - a.priority);
  const failback = ordered[0]?.failback ?? "always";
  const { required, weighted } = effectiveChecks(resource, ordered, tracked, remarks);
  const others = ordered.filter((each, at) => {
    // The last host can preempt only if a check lowers the priority of another.
    return each.failback !== failback && (at < ordered.length - 1 || weighted.length > 0);
  });
  for (const other of others) {
    remarks.push(
      `- ${resource} has failback: ${failback} on every node; on ${other.node} it was ${other.failback}`,
    );
  }
  const isOrder = isPlainOrder(ordered, weighted);
  const nodes = ordered.map(({ node }) => node);
  // The weight exceeded every priority difference, so it must exceed every `prefer` difference.
  const countOf = (weight: number) => (isOrder ? Math.max(weight, PLACE * nodes.length) : weight);
  const requires = requirement(
    required,
    weighted.map(([check, weight]) => [check, countOf(weight)] as const),
  );
  return {
    settings: {
      ...(isOrder ? { prefer: nodes } : {}),
      ...(failback === "always" ? {} : { failback }),
      ...(requires === undefined ? {} : { requires }),
    },
    constraints: isOrder
      ? []
      : scored.map(({ node, priority }) => ({ resource, node, score: String(priority) })),
  };
}

function effectiveChecks(
  resource: string,
  ordered: readonly Scored[],
  tracked: ReadonlyMap<string, number>,
  remarks: string[],
): { readonly required: string[]; readonly weighted: (readonly [string, number])[] } {
  const required = [...tracked].filter(([, weight]) => weight === 0).map(([check]) => check);
  const weighted = [...tracked].filter(([, weight]) => weight !== 0);
  const gaps = ordered.slice(1).map(({ priority }, i) => ordered[i]!.priority - priority);
  if (gaps.length === 0) return { required, weighted };
  const gap = Math.min(...gaps);
  const isTooLight = weighted.reduce((sum, [, weight]) => sum + weight, 0) <= gap;
  const preempting = ordered.find(({ failback }) => failback !== "never");
  // With three hosts, the check still decides which one is next.
  if (isTooLight || (preempting === undefined && ordered.length === 2)) {
    for (const [check, weight] of weighted) {
      const reason = isTooLight
        ? `its weight of ${weight} is not more than the difference of the priorities`
        : "with nopreempt the holder keeps it";
      remarks.push(ineffectiveCheckRemark(check, resource, reason));
    }
    return { required, weighted: [] };
  }
  if (ordered[0]?.failback !== "never" || preempting === undefined) return { required, weighted };
  // No weight moves a resource with `failback: never`.
  for (const [check] of weighted.filter(([, weight]) => weight > gap)) {
    required.push(check);
    remarks.push(
      `- ${resource} requires ${check}, so that ${preempting.node} takes over as it did without nopreempt; if the check fails on all nodes, none has the address`,
    );
  }
  return { required, weighted: weighted.filter(([, weight]) => weight <= gap) };
}

/**
 * Returns true if the priorities are distinct, and a passing host always outranks a failing one.
 */
function isPlainOrder(
  ordered: readonly Scored[],
  weighted: readonly (readonly [string, number])[],
): boolean {
  if (new Set(ordered.map(({ priority }) => priority)).size < ordered.length) return false;
  const spread = (ordered[0]?.priority ?? 0) - (ordered.at(-1)?.priority ?? 0);
  const [only, ...others] = weighted;
  return only === undefined || (others.length === 0 && only[1] > spread);
}

function requirement(
  required: readonly string[],
  weighted: readonly (readonly [string, number])[],
): unknown {
  if (weighted.length === 0) {
    const [first, ...others] = required;
    return others.length === 0 ? first : required;
  }
  return Object.fromEntries([
    ...required.map((check) => [check, "INFINITY"]),
    ...weighted.map(([check, weight]) => [check, String(weight)]),
  ]);
}
