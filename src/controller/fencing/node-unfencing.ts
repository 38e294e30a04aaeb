import { lastFencing } from "../../cib/away-nodes.ts";
import { namesOf, unfencingLevels } from "../../fencing/device-use.ts";
import type { DeviceCommand, DeviceOutcome, FenceAgentFacts } from "../../fencing/fence-types.ts";
import type { FencingDevice } from "../../model/definition/definition.ts";
import { isSecretName } from "../../model/definition/secret-mask.ts";
import { digestOf } from "../../policy/unpack/digests.ts";
import { coordinatorOf, isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { configureFencing, withAgentFacts } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { FencingState } from "./fencing-state.ts";

/**
 * Unfencing: devices that cut a node off from something shared must let it in again before anything
 * that needs it starts there.
 *
 * Theory of operation: the policy engine wants `on` of a node that lacks the attribute
 * `#node-unfenced`, as Pacemaker's does. The DC has every device that provides unfencing say `on`
 * (some can only be asked by the node itself), and commits what was done: in which boot of the node,
 * after which fencing of it, by which devices with which parameters. While all of that is as it was,
 * the engine is given the attribute: so a restarted daemon, or another DC, need not cut anybody off
 * from what runs; and a reboot or a fencing makes it void by itself. A changed device does not shut the node
 * out, but has it let in again. Without quorum nobody is let in: it may be this side that the others
 * have cut off.
 */

/** Of a node, in the CIB: what let it in. */
const RECORD = "#unfenced";
/** Transient: the boot of the machine that a node runs in. */
const BOOT = "#boot";
/** As Pacemaker calls it; the seconds at which the node was let in. */
const UNFENCED = "#node-unfenced";
/** Names devices that are new, or not what they were then: it must be let in again. */
const CHANGED = "#devices-changed";

const DONE = "unfence:";

/** What the agents' metadata says was read, or read anew. */
export function agentFacts(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  fencing: FencingState,
  facts: ReadonlyMap<string, FenceAgentFacts>,
): void {
  fencing.agentFacts = facts;
  const agents = [...facts].filter(([, each]) => each.unfences).map(([name]) => name);
  activeDefinition.setUnfencingAgents(agents);
  configureFencing(node, fencing);
  node.events.add("coordinator", { kind: "replan", reason: "the fence agents are known" });
}

/** To be called after every step. */
export function settleUnfencing(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  executor: OrderExecutor,
  fencing: FencingState,
): void {
  const wanted = activeDefinition.wantsUnfencing;
  if (wanted && executor.attributes()[BOOT] === undefined) {
    const value = fencing.boot;
    node.events.add("lrm", { kind: "set-attribute", name: BOOT, value });
  }
  for (const [runId, target] of fencing.onTarget) {
    if (!node.members().has(target))
      answer(node, fencing, runId, { ok: false, detail: "it went away" });
  }
}

/** The attribute of a node by which the policy engine knows it as let in. */
export function unfencedAttributes(
  node: NodeFacts,
  activeDefinition: ActiveDefinition,
  status: CollectedStatus,
  fencing: FencingState,
  name: string,
): Readonly<Record<string, string>> {
  if (!activeDefinition.wantsUnfencing) return {};
  const { attributes = [] } = node.cib;
  const kept = attributes.find((each) => each.node === name && each.name === RECORD)?.value;
  const [seconds, ...then] = kept?.split(" ") ?? [];
  const now = circumstancesOf(node, status, fencing, name);
  if (seconds === undefined || now === undefined) return {};
  const [boot, lastId, ...devices] = now;
  if (then[0] !== boot || then[1] !== lastId) return {};
  const changed = devices.filter((device) => !then.includes(device));
  const names = changed.map((device) => device.replace(/:[^:]*$/, ""));
  const again = names.length === 0 ? {} : { [CHANGED]: names.join(", ") };
  return { [UNFENCED]: seconds, ...again };
}

/** All that an unfencing depends on; undefined: the boot of that node is not known. */
function circumstancesOf(
  node: NodeFacts,
  status: CollectedStatus,
  fencing: FencingState,
  name: string,
): readonly string[] | undefined {
  const boot = status.get(name)?.attributes[BOOT];
  if (boot === undefined) return undefined;
  const lastId = lastFencing(node.cib.fencing, name)?.id ?? "-";
  const devices = unfencingLevels(withAgentFacts(node, fencing), name).flat();
  const digests = devices.map(({ device, plug }) => digestOfDevice(device, plug ?? name));
  return [boot, lastId, ...digests];
}

/** Of everything that makes a difference to whom it lets in; a changed password makes none. */
function digestOfDevice({ name, agent, params }: FencingDevice, plug: string): string {
  const open = new Map([...params].filter(([param]) => !isSecretName(param)));
  return `${name}:${digestOf(open.set("agent", agent).set("plug", plug))}`;
}

/** Where not, what wants it waits unanswered, and is planned anew with the quorum. */
export function mayLetIn(node: NodeFacts): boolean {
  return isDc(node) || node.definition.choices.noQuorumPolicy === "ignore";
}

/** It was let in: commits that, then calls `then`. */
export function recordUnfenced(
  node: ThisNode,
  status: CollectedStatus,
  fencing: FencingState,
  name: string,
  then: (ok: boolean) => void,
): void {
  const circumstances = circumstancesOf(node, status, fencing, name);
  if (circumstances === undefined) {
    then(false);
    return;
  }
  const value = [Math.floor(node.wall() / 1_000), ...circumstances].join(" ");
  const command = { kind: "set-attribute", node: name, name: RECORD, value } as const;
  node.events.propose(command, (result) => then(result.ok));
}

// --- Devices that only the node itself can ask.

/** A call that another node must carry out; true: it was one. */
export function callOnTarget(
  node: ThisNode,
  fencing: FencingState,
  command: DeviceCommand,
): boolean {
  const { runId, target, device, timeoutMs } = command;
  const { by } = node;
  if (command.onTarget !== true || target === node.self || by === undefined) return false;
  fencing.onTarget.set(runId, target);
  node.send(target, { t: "unfence", by, key: `${DONE}${runId}`, device, timeoutMs });
  return true;
}

/** The coordinator asks this node to let itself in. */
export function unfenceHere(
  node: ThisNode,
  executor: OrderExecutor,
  fencing: FencingState,
  from: string,
  message: Extract<NodeMessage, { t: "unfence" }>,
): void {
  const { by, key, device, timeoutMs } = message;
  if (from !== coordinatorOf(node) || by.term < executor.term) {
    // A node that has just joined may not know the DC yet. Without an answer, the DC waits until its timeout.
    const detail = `${node.self} does not know ${from} as the DC`;
    tellDone(node, { from, by, key }, { ok: false, detail });
    return;
  }
  const settings = withAgentFacts(node, fencing);
  const [level = []] = unfencingLevels(settings, node.self);
  const use = level.find((each) => each.device.name === device);
  if (use === undefined) {
    tellDone(node, { from, by, key }, { ok: false, detail: `${node.self} knows no such device` });
    return;
  }
  fencing.count += 1;
  const runId = -fencing.count;
  fencing.ownRuns.set(runId, { from, by, key });
  node.out.push({
    kind: "run-device",
    command: {
      ...{ runId, device, agent: use.device.agent, action: "on", target: node.self },
      ...{ plug: use.plug, params: Object.fromEntries(use.device.params), timeoutMs },
      ...namesOf(use.device, "on"),
    },
  });
}

/** What came of it on this node; true: it was such a run. */
export function unfencedHere(
  node: ThisNode,
  fencing: FencingState,
  runId: number,
  outcome: DeviceOutcome,
): boolean {
  const asked = fencing.ownRuns.get(runId);
  if (asked === undefined) return false;
  fencing.ownRuns.delete(runId);
  tellDone(node, asked, outcome);
  return true;
}

function tellDone(
  node: ThisNode,
  { from, by, key }: { readonly from: string; readonly by: Coordination; readonly key: string },
  { ok, detail }: DeviceOutcome,
): void {
  node.send(from, { t: "done", by, key, ok, detail });
}

/** Answers of nodes to that; true: it was one. */
export function acceptUnfenced(
  node: ThisNode,
  fencing: FencingState,
  from: string,
  { key, ok, detail = "" }: Extract<NodeMessage, { t: "done" }>,
): boolean {
  if (!key.startsWith(DONE)) return false;
  const runId = Number(key.slice(DONE.length));
  if (fencing.onTarget.get(runId) === from) answer(node, fencing, runId, { ok, detail });
  return true;
}

function answer(
  node: ThisNode,
  fencing: FencingState,
  runId: number,
  outcome: DeviceOutcome,
): void {
  fencing.onTarget.delete(runId);
  node.events.add("fencer", { kind: "device-done", runId, outcome });
}
