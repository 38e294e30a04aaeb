import { recordOf } from "../../cib/record-access.ts";
import type { PairOrder } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Millis } from "../../core/units.ts";
import { delayOf, levelsFor } from "../../fencing/device-use.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import {
  compareShares,
  PRIORITY_DELAY_MS,
  plannedShare,
  priorityDelay,
  type Turn,
} from "../settings/fencing-priority.ts";
import { agentDelay } from "./off-times.ts";

/**
 * The positions of the first and the last node by name. The DC moves one step per commit, and its peer is at most
 * one commit behind. Neighbouring steps never give the two nodes the same position.
 */
const STEPS = [
  [0, 1],
  [0, 2],
  [1, 2],
  [1, 0],
] as const;

/** This step is also safe beside a node that has no record yet, and uses `localTurn`. */
const FIRST_STEP = 2;

/**
 * Commits which of two nodes fences first in a split. Their own views of who serves can contradict each other,
 * for example during a live migration or while a resource is active on both.
 */
export class FencingOrder {
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  #facts: readonly unknown[] = [];

  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
  }

  reconcile(): void {
    const node = this.#node;
    const { plan } = this.#coordinator;
    const facts = [plan, node.cib, node.view];
    if (plan === undefined || !isDc(node) || facts.every((each, i) => each === this.#facts[i]))
      return;
    const pair = pairOf(node);
    if (pair !== undefined && node.records.isOpen(RECORDS.fencingOrder, pair[0])) return;
    this.#facts = facts;
    if (!pair?.every((name) => node.members().has(name))) return;
    const { definition } = node;
    const [a, b] = pair;
    const serving = Math.sign(
      compareShares(plannedShare(definition, plan, a), plannedShare(definition, plan, b)),
    );
    // As in Pacemaker, a fixed delay protects the device's target, and adds to priority-fencing-delay.
    const protection = fixedDelay(definition, a) - fixedDelay(definition, b);
    const lead = serving * (priorityDelay(definition) ?? PRIORITY_DELAY_MS) + protection || serving;
    const goal = lead >= 0 ? 0 : STEPS.length - 1;
    const at = readRecord(node, pair)?.step;
    const step = at === undefined ? FIRST_STEP : at + Math.sign(goal - at);
    const incarnations = incarnationsOf(node, pair);
    node.records.write(RECORDS.fencingOrder, a, { incarnations, step, isTie: serving === 0 });
  }
}

/** This node's turn, if one was committed for the present incarnations of both nodes. */
export function committedTurn(node: ThisNode): Turn | undefined {
  const pair = pairOf(node);
  const record = pair && readRecord(node, pair);
  if (pair === undefined || record === undefined) return undefined;
  const position = STEPS[record.step]?.[pair.indexOf(node.self)];
  return position === undefined ? undefined : { position, isTie: record.isTie };
}

/** The two voters, if a split makes them fence each other. */
export function pairOf(node: ThisNode): [string, string] | undefined {
  const { nodes, choices, fencing, quorum } = node.definition;
  if (!choices.fencingEnabled || fencing.devices.length === 0) return undefined;
  if (quorum.arbiter !== undefined || quorum.disk !== undefined) return undefined;
  const [a, b, third] = nodes.flatMap(({ name, votes }) => (votes > 0 ? name : [])).sort();
  return a && b && !third ? [a, b] : undefined;
}

function readRecord(node: NodeFacts, pair: [string, string]): PairOrder | undefined {
  const record = recordOf(node.cib, RECORDS.fencingOrder, pair[0]);
  const isCurrent = incarnationsOf(node, pair).every((each, i) => each === record?.incarnations[i]);
  return isCurrent ? record : undefined;
}

/** That of a peer that has not been heard is NaN, which matches no record. */
function incarnationsOf(
  { self, incarnation, incarnations }: NodeFacts,
  pair: readonly string[],
): number[] {
  return pair.map((name) => (name === self ? incarnation : (incarnations.get(name) ?? Number.NaN)));
}

function fixedDelay(definition: Definition, target: string): Millis {
  const [first] = levelsFor(definition.fencing, target).flat();
  return deviceDelay(definition, target).min + (first === undefined ? 0 : agentDelay(first));
}

/** The range of the delay that the fencer adds for `delay-base` and `delay-max`. */
export function deviceDelay(definition: Definition, target: string): { min: Millis; max: Millis } {
  const [first] = levelsFor(definition.fencing, target).flat();
  if (first === undefined) return { min: 0, max: 0 };
  return {
    min: delayOf(first, { next: () => 0, below: () => 0 }),
    max: delayOf(first, { next: () => 1, below: (bound) => bound - 1 }),
  };
}
