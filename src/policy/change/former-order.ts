import type { Millis } from "../../core/units.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import type {
  EarlierPolicy,
  OrderConstraint,
  PolicyDefinition,
} from "../../model/definition/policy-definition.ts";
import {
  type Direction,
  isMandatory,
  readOrder,
  type StartOrder,
} from "../ordering/start-order.ts";
import { stopDirection } from "../ordering/stop-order.ts";
import type { WorkingSet } from "../state/working-set.ts";
import type { Copy } from "./active-copies.ts";
import { canYield, configurationsIn } from "./earlier-configurations.ts";

/** For this long after an edit, a change by a rule may be due to that edit. */
const RECENT_MS: Millis = 3_600_000;

type Links = StartOrder["after"];
type Pair = readonly [first: Copy, next: Copy];

/** The order of an earlier definition, applied to the instances that are active now. */
export class FormerOrder {
  readonly #origin: EarlierPolicy;
  readonly #current: PolicyDefinition;
  readonly #copies: ReadonlyMap<string, readonly Copy[]>;
  readonly #isRecent: boolean;
  readonly #any: StartOrder;
  readonly #mandatory: Links;
  readonly #mandatoryNow: Links;

  constructor(
    origin: EarlierPolicy,
    { definition: current, nowSeconds }: WorkingSet,
    copies: ReadonlyMap<string, readonly Copy[]>,
  ) {
    this.#origin = origin;
    this.#current = current;
    this.#copies = copies;
    this.#isRecent = nowSeconds * 1000 - origin.replacedAt < RECENT_MS;
    this.#any = readOrder(origin.policy, stopDirection);
    this.#mandatory = mandatoryLinks(origin.policy);
    this.#mandatoryNow = mandatoryLinks(current);
  }

  /** Whether the current definition can still yield the leaver's parameters, so that only a rule has changed them. */
  hasEndedFor(leaver: Copy): boolean {
    const current = configurationsIn(this.#current).get(leaver.id);
    if (this.#isRecent || !current?.primitive.params.some(({ rule }) => rule)) return false;
    return leaver.fate === "changed" && canYield(current, leaver);
  }

  /** The primitives that could not run without `leaver`, except those that the current order still covers. */
  dependentIds(leaver: Copy): string[] {
    if (this.hasEndedFor(leaver)) return [];
    const covered = leaver.fate === "removed" ? undefined : reached(this.#mandatoryNow, leaver.id);
    return [...reached(this.#mandatory, leaver.id)].filter((id) => !covered?.has(id));
  }

  /** The instances that have to stop before `leaver` can. */
  dependents(leaver: Copy): Copy[] {
    return this.#copiesOf(this.dependentIds(leaver)).filter((each) => this.#mayUse(each, leaver));
  }

  /** The primitives whose stops came before that of `id`. */
  stoppedBefore(id: string): ReadonlySet<string> {
    return reached(this.#any.after, id);
  }

  /**
   * The pairs of each copy and its active neighbours, up to the next of these copies, each in the order of their stops.
   * Those of groups come first, so that they prevail if the orders formed a cycle.
   */
  pairs(copies: readonly Copy[]): Pair[] {
    const { after } = readOrder(this.#origin.policy, () => "ignored");
    const paired = new Set(copies);
    const pairs = copies.flatMap((copy) => this.#pairsOf(copy, paired));
    const inGroups = pairs.filter(([first, next]) => reached(after, next.id).has(first.id));
    return [...new Set([...inGroups, ...pairs])];
  }

  /** Only a neighbour on the same node that has pairs of its own carries the order further. */
  #pairsOf(copy: Copy, paired: ReadonlySet<Copy>): Pair[] {
    const isPassed = (id: string): boolean =>
      !this.#copies.get(id)?.some((each) => each.node === copy.node && paired.has(each));
    const nearest = (links: Links): Copy[] => this.#copiesOf(reached(links, copy.id, isPassed));
    return [
      ...nearest(this.#any.after).map((each) => [each, copy] as const),
      ...nearest(this.#any.before).map((each) => [copy, each] as const),
    ];
  }

  #copiesOf(ids: Iterable<string>): Copy[] {
    return [...ids].flatMap((id) => this.#copies.get(id) ?? []);
  }

  /**
   * An instance that was started after the edit does not depend on a copy that turns up elsewhere, or whose stop is
   * retried. Clocks never decide about the first stop on the same node.
   */
  #mayUse({ id, node, last, fate }: Copy, leaver: Copy): boolean {
    if (fate !== "kept") return true;
    const [top, other] = [id, leaver.id].map(
      (each) => configurationsIn(this.#origin.policy).get(each)?.top,
    );
    // The instances of a cloned group are independent.
    if (top?.kind === "clone" && top === other && node !== leaver.node) return false;
    const isOlder = last !== undefined && (last.lastRun ?? 0) * 1000 <= this.#origin.replacedAt;
    if (isOlder || node !== leaver.node) return isOlder;
    return !isStart(last) || isStart(leaver.last);
  }
}

function isStart(record: Copy["last"]): boolean {
  return ["start", "promote", "migrate_from"].includes(record?.operation ?? "");
}

/** Follows the links from `from`, through the primitives that `isPassed` accepts. */
function reached(links: Links, from: string, isPassed = (_: string): boolean => true): Set<string> {
  const found = new Set(links.get(from));
  for (const id of found) {
    if (isPassed(id)) for (const next of links.get(id) ?? []) found.add(next);
  }
  found.delete(from);
  return found;
}

/** Maps each primitive to those that its stop forces to stop. */
function mandatoryLinks(policy: PolicyDefinition): Links {
  return readOrder(policy, forcingDirection).after;
}

function forcingDirection(order: OrderConstraint): Direction {
  const { sets = [], thenAction = sets.at(-1)?.action ?? order.firstAction ?? "start" } = order;
  const needsAll = [order, ...sets].every(({ requireAll }) => parseBoolean(requireAll) !== false);
  return isMandatory(order) && needsAll && thenAction === "start"
    ? stopDirection(order)
    : "ignored";
}
