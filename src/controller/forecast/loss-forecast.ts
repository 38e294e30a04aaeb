import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { sitesOf } from "../../model/definition/node-sites.ts";
import type {
  FailoverGap,
  LossForecast,
  LossSimulation,
  NodeLoss,
} from "../../model/reports/node-loss.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { unplacedReason } from "../../model/text/obstacles.ts";
import { stoppedWords } from "../../model/text/status-words.ts";
import { applyPlan } from "../../policy/outcome/apply-plan.ts";
import { simulate } from "../../policy/outcome/simulation.ts";
import { applyWhatIfs } from "../../policy/outcome/what-if.ts";
import { withProperty } from "../settings/cluster-properties.ts";
import { healthyStatus } from "./defined-world.ts";
import type {
  Cause,
  ForecastFacts,
  ForecastWorld,
  LossScenario,
  LostParts,
} from "./loss-scenario.ts";
import { lossScenario } from "./loss-scenario.ts";
import type { Served } from "./plan-outcome.ts";
import { dropped, failingActions, feasiblePart, servedAfter } from "./plan-outcome.ts";

export interface PlanRequest extends Pick<ForecastWorld, "policy" | "status"> {
  readonly explain?: boolean;
}

/** A computation that needs plans. The CLI makes them at once, and the DC between its other work. */
export type Forecast<Result> = Generator<PlanRequest, Result, Plan>;

/** The loss of each node needs a plan, so the work grows with the square of the nodes. */
const NODES_MAX = 16;

/** Forecasts the loss of each member and site; undefined if the question does not apply. */
export function* forecastLosses(world: ForecastWorld): Forecast<LossForecast | undefined> {
  const { length } = world.definition.nodes;
  if (length < 2 || length > NODES_MAX || servedAfter(world.plan).size === 0) return undefined;
  const nodeLosses: NodeLoss[] = [];
  for (const { name } of world.facts.members)
    nodeLosses.push((yield* forecastLoss(world, { lost: [name] })).nodeLoss);
  const { nodes } = world.definition;
  if (sitesOf(nodes).length < 2) return { nodeLosses };
  const siteLosses: NodeLoss[] = [];
  const present = nodes.filter((node) =>
    world.facts.members.some(({ name }) => name === node.name),
  );
  for (const site of sitesOf(present))
    siteLosses.push((yield* forecastLoss(world, { lost: [], sites: [site] })).nodeLoss);
  return { nodeLosses, siteLosses };
}

export interface PlannedLoss {
  readonly nodeLoss: NodeLoss;
  readonly scenario: LossScenario;
  /** The part of the first transition that would succeed. */
  readonly plan: Plan;
}

export function* forecastLoss(
  world: ForecastWorld,
  parts: LostParts,
  explain = false,
): Forecast<PlannedLoss> {
  const scenario = lossScenario(world, parts);
  const { policy, status, lost } = scenario;
  const before = servedAfter(world.plan);
  const first = outcomeOf(yield { policy, status, explain }, scenario, world.facts);
  const isSites = parts.lost.length === 0 && parts.sites !== undefined;
  const name = { node: lost.join(" and "), ...(isSites && { site: parts.sites.join(" and ") }) };
  const result = { scenario, plan: first.feasible };
  if (dropped(before, first.served).length === 0) {
    return { ...result, nodeLoss: { ...name, survives: true, gaps: [], pinned: [] } };
  }
  // Some resources start only in a second transition. Its plan also gives the reasons.
  const next = applyPlan(policy, status, first.feasible, Math.floor(world.wall / 1_000));
  const last = outcomeOf(yield { policy, status: next, explain: true }, scenario, world.facts);
  const down = dropped(before, last.served);
  const tied = new Set(down.length === 0 ? [] : yield* pinnedTo(world, lost));
  const gaps = new Map<string, FailoverGap>();
  for (const id of down.filter((each) => !tied.has(each))) {
    const cause = scenario.standstill ?? causeOf(id, world, last, lost);
    gaps.set(cause.reason, {
      ...cause,
      resources: [...(gaps.get(cause.reason)?.resources ?? []), id],
    });
  }
  const pinned = down.filter((id) => tied.has(id));
  return {
    ...result,
    nodeLoss: { ...name, survives: gaps.size === 0, gaps: [...gaps.values()], pinned },
  };
}

/** The forecast with everything that `simulate` and `explain` show. */
export function* simulateLoss(world: ForecastWorld, parts: LostParts): Forecast<LossSimulation> {
  const { nodeLoss, scenario, plan } = yield* forecastLoss(world, parts, true);
  const { before, after } = simulate(() => plan, scenario.policy, scenario.status, world.wall);
  // Parameters may hold secrets, and read-only clients may ask.
  const actions = plan.actions.map(
    ({ params: _params, meta: _meta, digest: _digest, restartDigest: _restart, ...action }) =>
      action,
  );
  return { nodeLoss, before, plan: { ...plan, actions }, after };
}

interface Outcome {
  readonly plan: Plan;
  readonly feasible: Plan;
  readonly failing: ReadonlyMap<number, Cause>;
  readonly served: Served;
  /** The primitives that are promoted, but cannot commit. */
  readonly alone: readonly string[];
}

function outcomeOf(
  plan: Plan,
  scenario: LossScenario,
  { needReplica = [] }: ForecastFacts,
): Outcome {
  const failing = failingActions(plan, scenario);
  const feasible = feasiblePart(plan, failing);
  const served = new Map(scenario.isReset ? [] : servedAfter(feasible, scenario.lost));
  const hasReplica = (id: string): boolean =>
    plan.placements.some(
      ({ resource, next }) =>
        resourceIdOf(resource) === id &&
        next.role !== "Promoted" &&
        next.nodes.some((node) => !scenario.lost.includes(node)),
    );
  const alone = needReplica.filter((id) => served.get(id) === "Promoted" && !hasReplica(id));
  for (const id of alone) served.delete(id);
  return { plan, feasible, failing, served, alone };
}

function causeOf(
  id: string,
  world: ForecastWorld,
  { plan, failing, served, alone }: Outcome,
  lost: readonly string[],
): Cause {
  const isIts = ({ resource = "" }: { readonly resource?: string }): boolean =>
    resourceIdOf(resource) === id;
  if (world.plan.placements.some((each) => isIts(each) && !each.managed)) {
    return { cause: "UNMANAGED", reason: "it is unmanaged, so it is not recovered" };
  }
  const failure = plan.actions
    .filter(isIts)
    .map((each) => failing.get(each.id))
    .find(Boolean);
  if (failure !== undefined) return failure;
  if (alone.includes(id)) return { cause: "AGENT", reason: "commits would wait for a replica" };
  if (served.has(id)) return { cause: "PROMOTION", reason: "no other instance could be promoted" };
  const placement = plan.placements.find(isIts);
  if (placement === undefined || placement.next.nodes.length > 0) {
    return {
      cause: "PLACEMENT",
      reason: plan.summary.find(isIts)?.reason ?? "it could not be started",
    };
  }
  const scores = placement.scores.filter(({ node }) => !lost.includes(node));
  const stateOf = (node: string): string =>
    world.facts.members.some(({ name }) => name === node) ? "online" : "offline";
  return {
    cause: "PLACEMENT",
    reason: stoppedWords(unplacedReason({ ...placement, scores }, stateOf)) ?? "",
  };
}

/**
 * The resources that would stop with these nodes even if all others were as fit as they are, and had room. Overrides
 * do not count, because a forgotten ban is a common cause of a failed failover.
 */
function* pinnedTo(
  { definition, status: current }: ForecastWorld,
  lost: readonly string[],
): Forecast<string[]> {
  const constraints = definition.policy.constraints.filter(
    (each) => each.kind !== "colocation" || (each.score ?? 0) >= 0,
  );
  const policy = withProperty(
    { ...definition.policy, constraints },
    "placement-strategy",
    "default",
  );
  const own = current.nodes
    .filter(({ name }) => lost.includes(name))
    .flatMap(({ attributes }) => [...attributes]);
  const status = { ...healthyStatus(policy, new Map(own)), tickets: current.tickets };
  const without = applyWhatIfs(
    status,
    lost.map((node) => ({ kind: "standby", node })),
    0,
  );
  const before = servedAfter(yield { policy, status });
  return dropped(before, servedAfter(yield { policy, status: without }));
}
