import { findResource } from "../../cib/override-target.ts";
import type { WallTime } from "../../core/units.ts";
import { isTrue } from "../../core/written-boolean.ts";
import { clusterAttributes, isAgentAttribute } from "../../interop/convert/imported-agent-state.ts";
import { valuesOf } from "../../interop/convert/imported-devices.ts";
import { manualMove, NODE_STATES } from "../../interop/convert/imported-states.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { AttributeScope } from "../../model/reports/control.ts";
import { parseDateTime } from "../../policy/rules/date-time.ts";
import type { StateItem } from "./former-manager.ts";

export interface LiveCib {
  readonly definition: PolicyDefinition;
  readonly status: ClusterStatus;
}

type Move = Extract<StateItem, { kind: "override" }>;

/** Node attributes that belong to Pacemaker and not to an agent. */
const INTERNAL = /^(#|fail-count-|last-failure-|(shutdown|terminate|standby|maintenance)$)/;

/** The state of the cluster and of one node that the adopted definition does not hold. */
export function pacemakerState(
  cib: LiveCib,
  adopted: PolicyDefinition,
  node: string,
  now: WallTime,
): StateItem[] {
  const permanent = nodeAttributes(cib.definition, node);
  const transient = cib.status.nodes.find(({ name }) => name === node)?.attributes ?? new Map();
  const written = nodeAttributes(adopted, node);
  const unwritten = [...permanent].filter(
    ([name]) => !written.has(name) || isAgentAttribute(name, adopted),
  );
  // As in Pacemaker, a transient attribute replaces a permanent one.
  const states = NODE_STATES.filter((name) => isTrue(transient.get(name) ?? permanent.get(name)));
  return [
    ...attributeItems("cluster", clusterAttributes(cib.definition)),
    ...attributeItems("permanent", unwritten),
    ...attributeItems("transient", transient),
    ...states.map((kind): StateItem => ({ kind: "override", spec: { kind, target: node } })),
    ...moveItems(cib.definition, adopted, now),
    ...ticketItems(cib.status, adopted),
  ];
}

function nodeAttributes({ nodes }: PolicyDefinition, node: string): Map<string, string> {
  const sets = nodes.find(({ name }) => name === node)?.attributes ?? [];
  return valuesOf(sets.filter(({ rule }) => rule === undefined));
}

function attributeItems(scope: AttributeScope, values: Iterable<[string, string]>): StateItem[] {
  return [...values]
    .filter(([name]) => !INTERNAL.test(name))
    .map(([name, value]) => ({ kind: "attribute", scope, name, value }));
}

/** Describes the manual bans and moves that are lost, because `adopted` has no resource of that name. */
export function lostMoves(
  cib: PolicyDefinition,
  adopted: PolicyDefinition,
  now: WallTime,
): string[] {
  const isResource = (target: string): boolean => {
    const resource = findResource(cib, target)?.resource;
    // Fence devices are not resources in paceline.
    return resource?.kind === "primitive" ? resource.agent?.class !== "stonith" : !!resource;
  };
  return movesInForce(cib, adopted, now)
    .filter(({ spec: { target } }) => isResource(target) && !findResource(adopted, target))
    .map(({ spec: { kind, target, node } }) =>
      kind === "ban" ? `the ban of ${target} from ${node}` : `the move of ${target} to ${node}`,
    );
}

function moveItems(cib: PolicyDefinition, adopted: PolicyDefinition, now: WallTime): StateItem[] {
  return movesInForce(cib, adopted, now).filter(({ spec }) => findResource(adopted, spec.target));
}

function movesInForce(
  { constraints }: PolicyDefinition,
  adopted: PolicyDefinition,
  now: WallTime,
): Move[] {
  return (
    constraints
      .flatMap((each) => manualMove(each) ?? [])
      // Pacemaker keeps the bans of a removed node.
      .filter(({ node }) => adopted.nodes.some(({ name }) => name === node))
      .flatMap(({ until, ...spec }): Move[] => {
        if (until === undefined) return [{ kind: "override", spec }];
        const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
        const expires = (parseDateTime(until, timeZone) ?? 0) * 1_000;
        return expires > now ? [{ kind: "override", spec, expires }] : [];
      })
  );
}

function ticketItems(
  { tickets = [] }: ClusterStatus,
  { constraints }: PolicyDefinition,
): StateItem[] {
  return tickets
    .filter(({ id }) => constraints.some((each) => each.kind === "ticket" && each.ticket === id))
    .flatMap(({ id: ticket, granted, standby }): StateItem[] => [
      ...(granted ? [{ kind: "ticket", ticket, action: "grant" } as const] : []),
      ...(standby ? [{ kind: "ticket", ticket, action: "standby" } as const] : []),
    ]);
}
