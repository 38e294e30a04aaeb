import type { WallTime } from "../../core/units.ts";
import { levelsFor } from "../../fencing/device-use.ts";
import type { QuorumVerdict } from "../../membership/quorum.ts";
import { judgeQuorum } from "../../membership/quorum.ts";
import type { ClusterStatus, LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Definition, FencingSettings } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { nodesAt } from "../../model/definition/node-sites.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import { flawedDevice } from "../../model/definition/stock-fence-agents.ts";
import type { Hold } from "../../model/reports/hold-catalogue.ts";
import type { FailoverGap } from "../../model/reports/node-loss.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { activates } from "../fencing/overlaps.ts";
import { withoutNode } from "../planning/what-if-plans.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { untilFenced } from "../settings/fencing-priority.ts";
import { underArbitration } from "../settings/quorum-policy.ts";

/** A cluster whose failover is forecast: the running one, or a healthy one built from a definition. */
export interface ForecastWorld {
  readonly definition: Definition;
  /** With the overrides. */
  readonly policy: PolicyDefinition;
  readonly status: ClusterStatus;
  /** The plan for `status`. */
  readonly plan: Plan;
  readonly wall: WallTime;
  readonly facts: ForecastFacts;
}

/** The state that decides a failover, but that the planner does not know. It is plain data. */
export interface ForecastFacts {
  readonly members: readonly MemberFacts[];
  readonly excused: readonly string[];
  readonly dismissed: readonly string[];
  /** The primitives whose primary cannot commit without a replica. */
  readonly needReplica?: readonly string[];
  /** The restrictions of the planner's input, which outlast the loss of a node. */
  readonly holds?: readonly Hold[];
}

export interface MemberFacts {
  readonly name: string;
  /** Why no device could fence it; undefined if one could. */
  readonly unfenceable: string | undefined;
  readonly hasWatchdog: boolean;
  readonly lacksTieBreaker?: boolean;
  /** The other members could not write the state that a failover needs. */
  readonly isNeededToCommit?: boolean;
  /** The unmanaged resources that would count as active after its loss. */
  readonly leftActive?: readonly LeftActive[];
  /** The primitives whose primary is there. */
  readonly leads?: readonly string[];
  /** The primitives whose replica there may confirm commits. */
  readonly confirms?: readonly string[];
  /** The errors that its agents report, by primitive. */
  readonly agentErrors?: readonly (readonly [resource: string, text: string])[];
}

export type Cause = Omit<FailoverGap, "resources">;

/** The planner's input after a loss, and the obstacles that the plan will meet. */
export interface LossScenario extends Pick<ForecastWorld, "policy" | "status"> {
  readonly lost: readonly string[];
  /** Why the remaining nodes may not recover anything. */
  readonly standstill: Cause | undefined;
  /** Their watchdogs reset the remaining nodes. */
  readonly isReset: boolean;
  /** Why an action would not succeed. */
  failure(action: PlanAction): Cause | undefined;
}

/** Nodes, and sites with everything in them. */
export interface LostParts {
  readonly lost: readonly string[];
  readonly sites?: readonly string[] | undefined;
}

export function lossScenario(whole: ForecastWorld, parts: LostParts): LossScenario {
  const { world, lost } = withoutSites(whole, parts);
  const { definition, facts } = world;
  const gone = facts.members.filter(({ name }) => lost.includes(name));
  const { quorum, obstacle, isFinal } = quorumAfter(world, lost);
  const { policy } = underArbitration(
    definition,
    { quorum },
    untilFenced(definition, { quorum }, world),
  );
  const isIgnored = propertyOf(policy, "no-quorum-policy") === "ignore";
  const unwritten: Cause | undefined =
    quorum.quorate && gone.some(({ isNeededToCommit }) => isNeededToCommit)
      ? { cause: "STATE", reason: "too few other nodes can write their state" }
      : undefined;
  const status = lost.reduce((each, name) => withoutNode(each, name, quorum.quorate), world.status);
  const nodes = status.nodes.map((each) => {
    const { leftActive = [] } = gone.find(({ name }) => name === each.name) ?? {};
    return leftActive.length === 0 ? each : { ...each, leftActive };
  });
  return {
    ...{ lost, policy, status: { ...status, nodes } },
    standstill: unwritten ?? (isIgnored ? undefined : obstacle),
    isReset: !quorum.quorate && watchdogWait(definition) > 0,
    // A fencing counts only once it is committed, which needs quorum even under `ignore`.
    failure: (action) =>
      unwritten ?? (isFinal && action.kind === "fence" ? obstacle : failureOf(action, facts, gone)),
  };
}

/** A site takes its BMCs and power switches with it, and the tie-breaker if that is there. */
function withoutSites(
  world: ForecastWorld,
  { lost, sites = [] }: LostParts,
): { world: ForecastWorld; lost: readonly string[] } {
  const { nodes, quorum } = world.definition;
  const atSites = sites.flatMap((site) => nodesAt(nodes, site));
  const members = world.facts.members.map((member) => ({
    ...member,
    ...(atSites.includes(member.name) && { unfenceable: LOST_WITH_SITE }),
    ...(sites.some((site) => site === quorum.tieBreakerSite) && { lacksTieBreaker: true }),
  }));
  const online = atSites.filter((node) => members.some(({ name }) => name === node));
  return {
    world: { ...world, facts: { ...world.facts, members } },
    lost: [...new Set([...lost, ...online])],
  };
}

const LOST_WITH_SITE =
  "an operator would have to confirm that the nodes are off, because their fence devices are lost with the site and they have no watchdog";

/** The quorum once the remaining nodes have fenced those that they have to. `isFinal`: no fencing would restore it. */
function quorumAfter(
  { definition, facts }: ForecastWorld,
  lost: readonly string[],
): { quorum: QuorumVerdict; obstacle?: Cause; isFinal?: boolean } {
  const rest = facts.members.filter(({ name }) => !lost.includes(name));
  const judge = (fenced: readonly string[]): QuorumVerdict =>
    judgeQuorum({
      ...{ settings: definition.quorum, nodes: definition.nodes, seenAll: true },
      tieBreak: rest.some(({ lacksTieBreaker }) => lacksTieBreaker) ? "unknown" : "granted",
      members: new Set(rest.map(({ name }) => name)),
      excused: new Set(facts.excused),
      dismissed: new Set([...facts.dismissed, ...fenced]),
    });
  const quorum = judge([]);
  if (quorum.quorate) return { quorum };
  const { needsDismissal, votes, expected } = quorum;
  if (needsDismissal.length > 0 && definition.choices.fencingEnabled) {
    const spared = facts.members.find(
      ({ name, unfenceable }) => unfenceable && needsDismissal.includes(name),
    );
    return spared === undefined
      ? { quorum: judge(needsDismissal) }
      : { quorum, obstacle: notFenced(spared) };
  }
  const breaker =
    quorum.reason === "tie-break-unknown" ? ", and the tie-breaker does not answer" : "";
  return {
    quorum,
    isFinal: !judge(lost).quorate,
    obstacle: { cause: "QUORUM", reason: `no quorum with ${votes} of ${expected} votes${breaker}` },
  };
}

function failureOf(
  action: PlanAction,
  { members, holds }: ForecastFacts,
  gone: readonly MemberFacts[],
): Cause | undefined {
  const { kind, operation, node, resource = "" } = action;
  const stale = holds?.find(
    ({ code, resources = [] }) => code === "COUNTED_OFF" && activates(action, resources),
  );
  if (stale !== undefined)
    return { cause: "FENCING", reason: `${stale.nodes.join(", ")} may still run a stale copy` };
  const member = members.find(({ name }) => name === node);
  if (kind === "fence" && operation !== "on") {
    return member?.unfenceable === undefined || member.hasWatchdog ? undefined : notFenced(member);
  }
  if (operation !== "start" && operation !== "promote") return undefined;
  const primitive = resourceIdOf(resource);
  const confirmer = gone.find(({ confirms }) => confirms?.includes(primitive));
  if (operation === "promote" && confirmer && gone.some(({ leads }) => leads?.includes(primitive)))
    return {
      cause: "CONFIRMATION",
      reason: `${confirmer.name} confirms commits and would be lost with the primary, so a promotion would need --accept-loss`,
    };
  const error = member?.agentErrors?.find(([id]) => id === primitive);
  return error && { cause: "AGENT", reason: `${error[0]} on ${node}: ${error[1]}` };
}

function notFenced({ unfenceable }: MemberFacts): Cause {
  if (unfenceable === LOST_WITH_SITE) return { cause: "FENCING", reason: unfenceable };
  return { cause: "FENCING", reason: `the node cannot be fenced: ${unfenceable}` };
}

/** Why no topology level could fence a node that has died. `known` adds the findings of a running cluster. */
export function reasonUnfenceable(
  settings: FencingSettings,
  target: string,
  known?: (device: string) => string | undefined,
): string | undefined {
  const reasons = levelsFor(settings, target).map((level) => {
    const flawed = flawedDevice(level.map(({ device }) => device));
    if (flawed !== undefined) return `${flawed.name} is unsafe`;
    return level
      .map(({ device: { name, agent }, problem }) => {
        if (problem !== undefined) return `${name} is unsafe`;
        return agent === "ssh" || agent === "fence_kdump"
          ? `${name} needs the node to respond`
          : known?.(name);
      })
      .find((reason) => reason !== undefined);
  });
  return reasons.includes(undefined) ? undefined : (reasons.at(-1) ?? "it has no fence device");
}
