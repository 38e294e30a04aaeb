import { MAX_FENCING } from "../../cib/apply-command.ts";
import { lastFencing, openFencing } from "../../cib/away-nodes.ts";
import { nodesWith, recordOf, reportOf } from "../../cib/record-access.ts";
import type { Unfencing } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { namesOf, unfencingLevels } from "../../fencing/device-use.ts";
import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";
import type { FencingDevice } from "../../model/definition/definition.ts";
import { mappedPlug } from "../../model/definition/device-targets.ts";
import { isSecretName } from "../../model/definition/secret-mask.ts";
import { digestOf } from "../../policy/unpack/digests.ts";
import { coordinatorOf, isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { FenceAgents } from "./fence-agents.ts";
import type { Serials } from "./fencing-types.ts";

/**
 * Unfencing: a device that cuts a node off from shared storage or networks must restore the access before any
 * resource that needs it starts there.
 *
 * Theory of operation: as in Pacemaker, the policy engine plans `on` for a node that lacks the attribute
 * `#node-unfenced`. The DC calls `on` for every device that provides unfencing (some must be called on the node
 * itself). It then commits the node's boot id, its last fencing, and the devices with their parameters. The engine
 * sees the attribute while these are unchanged. A restarted daemon or a new DC therefore disturbs no running
 * resource, and a reboot or fencing invalidates the record automatically. A changed device does not exclude the
 * node, but causes another unfencing.
 *
 * No node is unfenced without quorum, because the other side may have fenced this one.
 */

/** Pacemaker's attribute for the time of the unfencing, in seconds. */
const UNFENCED = "#node-unfenced";
/** Lists the devices that were added or changed since, and require another unfencing. */
const CHANGED = "#devices-changed";
/** Marks a node that no probe would unfence: it has rejoined without a reboot, or the device is new. */
const STILL_FENCED = "#still-fenced";

const DONE = "unfence:";

/** A device call on behalf of the DC, which receives the result under `key`. */
interface OwnRun {
  readonly from: string;
  readonly by: Coordination;
  readonly key: string;
}

interface NodeUnfencingDeps {
  readonly node: ThisNode;
  readonly activeDefinition: ActiveDefinition;
  readonly executor: OrderExecutor;
  readonly boot: string;
  readonly status: CollectedStatus;
  readonly agents: FenceAgents;
  readonly ids: Serials;
}

/** Records unfencings, and runs the devices that must be called on their target. */
export class NodeUnfencing {
  readonly #node: ThisNode;
  readonly #activeDefinition: ActiveDefinition;
  readonly #executor: OrderExecutor;
  readonly #boot: string;
  readonly #status: CollectedStatus;
  readonly #agents: FenceAgents;
  readonly #ids: Serials;
  /** The targets of the calls that this node has delegated, by device run. */
  readonly #onTarget = new Map<number, string>();
  /** The calls that this node makes for the DC. */
  readonly #ownRuns = new Map<number, OwnRun>();

  constructor(deps: NodeUnfencingDeps) {
    this.#node = deps.node;
    this.#activeDefinition = deps.activeDefinition;
    this.#executor = deps.executor;
    this.#boot = deps.boot;
    this.#status = deps.status;
    this.#agents = deps.agents;
    this.#ids = deps.ids;
  }

  reconcile(): void {
    const own = this.#activeDefinition.wantsUnfencing && this.#executor.attributes();
    if (own && reportOf(own, RECORDS.unfencingBootId) === undefined)
      this.#node.records.enforce(RECORDS.unfencingBootId, this.#boot, own);
    for (const [runId, target] of this.#onTarget) {
      if (!this.#node.members().has(target))
        this.#end(runId, { ok: false, detail: "the node is no longer a member" });
    }
  }

  /** The attributes that tell the policy engine that a node is unfenced. */
  attributesOf(name: string): Readonly<Record<string, string>> {
    const node = this.#node;
    if (!this.#activeDefinition.wantsUnfencing) return {};
    // The other manager has unfenced the node. A preview of the take-over would otherwise restart every resource.
    if (node.definition.choices.isObserving) return { [UNFENCED]: "1" };
    const then = recordOf(node.cib, RECORDS.unfenced, name);
    const now = this.#circumstancesOf(name);
    if (now === undefined) return {};
    const { boot, fencing: lastId, devices } = now;
    const isFencedSince =
      lastId === undefined ? mayHideFencing(node, name) : lastId !== then?.fencing;
    if (then === undefined || then.boot !== boot || isFencedSince) {
      return devices.length > 0 && isStillFenced(node, this.#status, name)
        ? { [STILL_FENCED]: "true" }
        : {};
    }
    const changed = devices.filter((device) => !then.devices.includes(device));
    const names = changed.map((device) => device.replace(/:[^:]*$/, ""));
    const again = names.length === 0 ? {} : { [CHANGED]: names.join(", ") };
    return { [UNFENCED]: then.seconds, ...again };
  }

  /** The facts that an unfencing depends on; undefined if the node's boot id is unknown. */
  #circumstancesOf(name: string): Omit<Unfencing, "seconds"> | undefined {
    const boot = reportOf(this.#status.get(name)?.attributes, RECORDS.unfencingBootId);
    if (boot === undefined) return undefined;
    const lastId = lastFencing(this.#node.cib.fencing, name)?.id;
    const devices = unfencingLevels(withAgentFacts(this.#node, this.#agents), name).flat();
    const digests = devices.map(({ device }) =>
      digestOfDevice(device, mappedPlug(device, name) ?? name),
    );
    return { boot, fencing: lastId, devices: digests };
  }

  /** Commits a successful unfencing, then calls `then`. */
  record(name: string, then: (ok: boolean) => void): void {
    const circumstances = this.#circumstancesOf(name);
    if (circumstances === undefined) {
      then(false);
      return;
    }
    const value = { seconds: String(Math.floor(this.#node.wall() / 1_000)), ...circumstances };
    this.#node.records.propose(RECORDS.unfenced, name, value, (result) => then(result.ok));
  }

  /** Delegates a device call to its target; returns false if the call is local. */
  callOnTarget(command: DeviceCommand): boolean {
    const node = this.#node;
    const { runId, target, device, timeoutMs } = command;
    const { by } = node;
    if (command.onTarget !== true || target === node.self || by === undefined) return false;
    this.#onTarget.set(runId, target);
    node.send(target, { t: "unfence", by, key: `${DONE}${runId}`, device, timeoutMs });
    return true;
  }

  /** Handles the DC's request that this node unfence itself. */
  ordered(from: string, message: Extract<NodeMessage, { t: "unfence" }>): void {
    const node = this.#node;
    const { by, key, device, timeoutMs } = message;
    if (from !== coordinatorOf(node) || by.term < this.#executor.term) {
      // A node that has just joined may not know the DC yet. Without an answer, the DC waits until its timeout.
      const detail = `${node.self} does not know ${from} as the DC`;
      tellDone(node, { from, by, key }, { ok: false, detail });
      return;
    }
    const settings = withAgentFacts(node, this.#agents);
    const [level = []] = unfencingLevels(settings, node.self);
    const use = level.find((each) => each.device.name === device);
    if (use === undefined) {
      tellDone(node, { from, by, key }, { ok: false, detail: `${node.self} knows no such device` });
      return;
    }
    const runId = this.#ids.nextOwnRun();
    this.#ownRuns.set(runId, { from, by, key });
    node.out.push({
      kind: "run-device",
      command: {
        ...{ runId, device, agent: use.device.agent, action: "on", target: node.self },
        ...{ plug: use.plug, params: Object.fromEntries(use.device.params), timeoutMs },
        ...namesOf(use.device, "on"),
      },
    });
  }

  /** Reports the result of a delegated device call to the DC; returns false for other runs. */
  done(runId: number, outcome: DeviceOutcome): boolean {
    const asked = this.#ownRuns.get(runId);
    if (asked === undefined) return false;
    this.#ownRuns.delete(runId);
    tellDone(this.#node, asked, outcome);
    return true;
  }

  /** Handles an unfence reply; returns false for other messages. */
  answered(from: string, { key, ok, detail = "" }: Extract<NodeMessage, { t: "done" }>): boolean {
    if (!key.startsWith(DONE)) return false;
    const runId = Number(key.slice(DONE.length));
    if (this.#onTarget.get(runId) === from) this.#end(runId, { ok, detail });
    return true;
  }

  #end(runId: number, outcome: DeviceOutcome): void {
    this.#onTarget.delete(runId);
    this.#node.events.add("fencer", { kind: "device-done", runId, outcome });
  }

  /** Returns false if the run was not delegated to its target. */
  cancel(runId: number): boolean {
    return this.#onTarget.delete(runId);
  }
}

/** Old records drop out of the history. That includes a fencing whose reversal keeps failing. */
function mayHideFencing({ cib: { fencing } }: NodeFacts, name: string): boolean {
  if (fencing.length < MAX_FENCING) return false;
  const last = fencing.findLast(
    ({ target, action, outcome }) => target === name && action === "on" && outcome !== "pending",
  );
  return last?.outcome === "failed";
}

/** Whether a node without a valid record must be unfenced, even if nothing is to start there. */
function isStillFenced(node: NodeFacts, status: CollectedStatus, name: string): boolean {
  const { fencing } = node.cib;
  // While its fencing is open, the node may still have the disk mounted.
  const hasJoined = node.members().has(name) && openFencing(fencing, name) === undefined;
  const isProbed = (status.get(name)?.history.length ?? 0) > 0;
  // The first `on` of a new device reserves the disk, so it must be that of the node that uses it.
  const isReserved = nodesWith(node.cib, RECORDS.unfenced).length > 0;
  return hasJoined && isProbed && isReserved;
}

/** A digest of the settings that affect unfencing. Passwords are excluded. */
function digestOfDevice({ name, agent, params }: FencingDevice, plug: string): string {
  const open = new Map([...params].filter(([param]) => !isSecretName(param)));
  return `${name}:${digestOf(open.set("agent", agent).set("plug", plug))}`;
}

/** If this is false, the request stays unanswered and is planned again when quorum returns. */
export function mayUnfence(node: NodeFacts): boolean {
  return isDc(node) || node.definition.choices.noQuorumPolicy === "ignore";
}

function tellDone(
  node: ThisNode,
  { from, by, key }: { readonly from: string; readonly by: Coordination; readonly key: string },
  { ok, detail }: DeviceOutcome,
): void {
  node.send(from, { t: "done", by, key, ok, detail });
}
