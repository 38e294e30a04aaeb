import { openFencing } from "../../cib/away-nodes.ts";
import { note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { type DeviceUse, levelsFor, switchesPower } from "../../fencing/device-use.ts";
import { warning } from "../../health/warning.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { ClusterStatus, NodeStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type InputWait, waitFor } from "../holds/hold-rules.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { fencingsOver } from "./fencing-records.ts";
import type { FencingState, ReturnedNode } from "./fencing-state.ts";
import { fencedBoot } from "./member-records.ts";

/*
 * Fencing is final. A member that is recorded as off is asked which resources that require fencing it still runs from
 * the fenced boot (`stale-copies.ts` answers). Nothing is planned until it has answered.
 *
 * - None: the record ends, and the node joins. Copies that it stopped only after the record count as an overlap.
 * - Some: the record stays open, so that a later DC asks again, and the overlap is committed. The planner never sees
 *   these copies, so `multiple-active` cannot choose one. It sees an unclean node if something can cut its power, and
 *   otherwise an offline one, which is told to stop them.
 */

const ASK_AGAIN_MS: Millis = 1_000;

/** The time for a distrusted device to regain trust, by reporting the node as on. */
const TRUST_MS: Millis = 5_000;

/** The open fencing records of members, marked as over. */
export function fencingsBack(node: NodeFacts, fencing: FencingState): FencingRecord[] {
  // A node that was fenced just now is still in the view until its fencing has been reported.
  const told = new Set(fencing.uncommitted.map(({ record }) => record.id));
  const records = fencingsOver(node.cib.fencing, node.members().keys());
  return records.filter(({ id }) => !told.has(id));
}

/** Whether the fencing record of a member may end. */
export function mayRejoin(node: ThisNode, fencing: FencingState, name: string): boolean {
  if (!node.definition.choices.fencingEnabled) return true;
  return returnOf(node, fencing, name)?.answer?.resources.length === 0;
}

/** Whether a member has answered that it runs stale copies. */
export function isKeptOut(node: NodeFacts, fencing: FencingState, name: string): boolean {
  return returnOf(node, fencing, name)?.answer?.remedy !== undefined;
}

/** Whether the DC has a record that the node is off, and no answer from it that ends the record. */
export function mayRunStaleCopies(node: ThisNode, fencing: FencingState, name: string): boolean {
  return (
    isDc(node) &&
    openFencing(node.cib.fencing, name) !== undefined &&
    !mayRejoin(node, fencing, name)
  );
}

function returnOf(node: NodeFacts, fencing: FencingState, name: string): ReturnedNode | undefined {
  const known = fencing.returned.get(name);
  if (known === undefined || known.incarnation !== node.members().get(name)) return undefined;
  return known.id === openFencing(node.cib.fencing, name)?.id ? known : undefined;
}

/** Advances both sides of the exchange. To be called after every step and every message of it. */
export function settleReturns(
  node: ThisNode,
  executor: OrderExecutor,
  fencing: FencingState,
): void {
  askReturnedNodes(node, fencing);
  fencing.stale.settle(node, executor, fencing.selfFence);
}

function askReturnedNodes(node: ThisNode, fencing: FencingState): void {
  const { returned } = fencing;
  const { by, now } = node;
  fencing.overlaps.settle(node);
  const records = isDc(node) ? fencingsBack(node, fencing) : [];
  for (const name of returned.keys()) {
    const isOpen = records.some(({ target }) => target === name);
    if (!isOpen || returnOf(node, fencing, name) === undefined) returned.delete(name);
  }
  for (const record of records) {
    const { id, target } = record;
    const incarnation = node.members().get(target)!;
    const known: ReturnedNode = returned.get(target) ?? { id, incarnation, since: now, askAt: now };
    returned.set(target, known);
    const course = courseFor(node, fencing, record, known);
    if (course !== known.course) replan(node, target);
    else if (now < known.askAt) continue;
    known.course = course;
    known.askAt = now + ASK_AGAIN_MS;
    if (mayRejoin(node, fencing, target)) continue;
    const fenced = { id, incarnation: record.incarnation, boot: fencedBoot(node, record) };
    const ageMs = node.wall() - (record.finishedAt ?? record.startedAt);
    node.send(target, { t: "counted-off", by: by!, ...fenced, ageMs, mustStop: course === "stop" });
  }
}

function courseFor(
  node: NodeFacts,
  fencing: FencingState,
  record: FencingRecord,
  { answer, course, since }: ReturnedNode,
): ReturnedNode["course"] {
  const { target } = record;
  if (answer?.remedy === undefined) return undefined;
  if (answer.remedy === "watchdog") return "fence";
  if (answer.remedy === "stop" || course === "stop" || fencing.failures.has(target)) return "stop";
  const levels = levelsFor(withAgentFacts(node, fencing), target).filter((level) =>
    level.some(({ device }) => switchesPower(device)),
  );
  if (levels.length === 0 || isIsolation(node, fencing, record)) return "stop";
  const isTrusted = ({ device }: DeviceUse): boolean =>
    !fencing.trust.isDistrusted(node, device.name, target);
  const isReady =
    !fencing.liveness.isOpen(target) && levels.some((level) => level.every(isTrusted));
  if (course === "fence" || isReady) return "fence";
  return node.now < since + TRUST_MS ? undefined : "stop";
}

/** The fencing was never meant to cut the power. */
function isIsolation(node: NodeFacts, fencing: FencingState, record: FencingRecord): boolean {
  const names = record.device?.split(" + ") ?? [];
  const used = withAgentFacts(node, fencing).devices.filter(({ name }) => names.includes(name));
  return used.length > 0 && !used.some(switchesPower);
}

export function handleStillActive(
  node: ThisNode,
  fencing: FencingState,
  from: string,
  answer: Extract<NodeMessage, { t: "still-active" }>,
): void {
  const { id, remedy } = answer;
  const known = returnOf(node, fencing, from);
  const sender = from === node.self ? node.incarnation : node.incarnations.get(from);
  if (known?.id !== id || known.incarnation !== sender) return;
  if (remedy !== known.answer?.remedy) replan(node, from);
  known.answer = answer;
  const isIsolated = isIsolation(node, fencing, openFencing(node.cib.fencing, from)!);
  // A node that was only cut off from its storage is expected to stop its resources afterwards.
  const copies = [...answer.resources, ...(isIsolated ? [] : (answer.stopped ?? []))];
  if (copies.length === 0 || fencing.overlaps.of(node, from)?.id === id) return;
  const resources = [...new Set(copies.map(resourceIdOf))];
  fencing.overlaps.add(from, { id, foundAt: node.wall(), isIsolated, resources });
  const message = `${from} was recorded as off, but has returned with ${resources.join(", ")} still running`;
  node.out.push(note("error", "fencing-overlap", message, { node: from, resources }));
}

function replan(node: ThisNode, name: string): void {
  const reason = `${name} is back, although it was recorded as off`;
  node.events.add("coordinator", { kind: "replan", reason });
}

/** The hold `COUNTED_OFF`. */
export function staleCopiesWait(node: NodeFacts, fencing: FencingState): InputWait | undefined {
  const names = node.definition.nodes
    .map(({ name }) => name)
    .filter((name) => isKeptOut(node, fencing, name) || fencing.overlaps.unresolved(node, name));
  const wait = waitFor(names);
  const resources = names.flatMap(
    (name) => fencing.overlaps.unresolved(node, name)?.resources ?? [],
  );
  const apply: InputWait["apply"] = (status) => withoutStaleCopies(node, fencing, status);
  return wait && { ...wait, resources, apply };
}

/** The planner's input without the stale copies. */
function withoutStaleCopies(
  node: NodeFacts,
  fencing: FencingState,
  status: ClusterStatus,
): ClusterStatus {
  const nodes = status.nodes.map((each): NodeStatus => {
    const { name } = each;
    if (!isKeptOut(node, fencing, name))
      return !each.member && fencing.overlaps.unresolved(node, name)
        ? { ...each, history: [] }
        : each;
    if (fencing.returned.get(name)?.course !== "fence") {
      return {
        ...each,
        member: false,
        daemonOnline: false,
        join: "down",
        expected: "down",
        history: [],
      };
    }
    const reason = "it was recorded as off, but has returned with resources running";
    const attributes = new Map(Object.entries({ "#untrusted": reason, "#stale-copies": "true" }));
    return { ...each, attributes, history: [] };
  });
  return { ...status, nodes };
}

export function overlapWarnings(node: NodeFacts, fencing: FencingState): StatusWarning[] {
  return node.definition.nodes.flatMap(({ name: target }) => {
    const overlap = fencing.overlaps.of(node, target);
    if (overlap === undefined) return [];
    const isStopping = returnOf(node, fencing, target)?.course === "stop";
    const isOpen = isKeptOut(node, fencing, target) || fencing.overlaps.unresolved(node, target);
    const state = isStopping ? "stopping" : isOpen ? "fencing" : "over";
    const { resources, foundAt } = overlap;
    const severity = state === "over" ? "warn" : "error";
    return warning(
      "FENCING_OVERLAP",
      { target, resources, foundAt, state },
      { node: target, severity },
    );
  });
}
