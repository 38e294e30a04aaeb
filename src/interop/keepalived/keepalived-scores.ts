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
  const required = [...tracked].filter(([, weight]) => weight === 0).map(([check]) => check);
  const weighted = [...tracked]
    .filter(([, weight]) => weight !== 0)
    .map(([check, weight]) => [check, Math.abs(weight)] as const)
    .filter(([check, weight]) => {
      const reason = reasonWithoutEffect(weight, ordered, failback);
      if (reason === undefined) return true;
      remarks.push(ineffectiveCheckRemark(check, resource, reason));
      return false;
    });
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

function reasonWithoutEffect(
  weight: number,
  ordered: readonly Scored[],
  failback: string,
): string | undefined {
  const gaps = ordered.slice(1).map(({ priority }, i) => ordered[i]!.priority - priority);
  if (gaps.length === 0) return undefined;
  if (weight <= Math.min(...gaps)) {
    return `its weight of ${weight} is not more than the difference of the priorities`;
  }
  // The holder keeps the address whatever its priority; with three hosts the check decides which one is next.
  const stays = failback === "never" && ordered.length === 2;
  return stays ? "with nopreempt the holder keeps it" : undefined;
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
