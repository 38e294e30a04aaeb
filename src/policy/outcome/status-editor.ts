import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import {
  type ClusterStatus,
  JOINED,
  type NodeStatus,
  type OperationRecord,
  type ResourceHistory,
} from "../../model/cluster/cluster-status.ts";

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

interface EditedHistory extends Mutable<ResourceHistory> {
  operations: OperationRecord[];
}

interface EditedNode extends Mutable<NodeStatus> {
  attributes: Map<string, string>;
  history: EditedHistory[];
}

/** An index that speeds up recording thousands of results. */
interface NodeIndex {
  readonly byResource: Map<string, EditedHistory>;
  nextCallId: number;
}

/** A copy-on-write editor for a cluster status. */
export class StatusEditor {
  readonly #status: ClusterStatus;
  readonly #nodes: (NodeStatus | EditedNode)[];
  readonly #edited = new Map<string, EditedNode>();
  readonly #indices = new Map<EditedNode, NodeIndex>();

  constructor(status: ClusterStatus) {
    this.#status = status;
    this.#nodes = [...status.nodes];
  }

  finish(): ClusterStatus {
    return { ...this.#status, nodes: this.#nodes };
  }

  /** Returns a node's mutable status. An unknown node is added as a member. */
  node(name: string): EditedNode {
    const known = this.#edited.get(name);
    if (known !== undefined) return known;
    const index = this.#nodes.findIndex((each) => each.name === name);
    const copy = copyNode(index < 0 ? newMember(name) : this.#nodes[index]!);
    if (index < 0) this.#nodes.push(copy);
    else this.#nodes[index] = copy;
    this.#edited.set(name, copy);
    return copy;
  }

  /** Records a result as the executor would, replacing the record with the same id. */
  record(
    nodeName: string,
    resource: Omit<ResourceHistory, "operations">,
    result: Omit<OperationRecord, "callId">,
  ): void {
    const node = this.node(nodeName);
    const index = this.#index(node);
    let history = index.byResource.get(resource.resource);
    if (history === undefined) {
      history = { ...resource, operations: [] };
      node.history.push(history);
      index.byResource.set(resource.resource, history);
    }
    const callId = index.nextCallId++;
    const kept = history.operations.filter((each) => each.id !== result.id);
    history.operations = [...kept, { ...result, callId }];
  }

  /**
   * Removes the record of a cancelled recurring operation, unless it is the only evidence that the
   * resource is active.
   */
  cancel(nodeName: string, resource: string, intervalMs: number): void {
    for (const history of this.node(nodeName).history) {
      if (history.resource !== resource) continue;
      const rest = history.operations.filter((each) => each.intervalMs !== intervalMs);
      if (rest.some(tellsState) || !history.operations.some(tellsState)) history.operations = rest;
    }
  }

  /** Deletes a resource's history on a node. */
  forget(nodeName: string, resource: string): void {
    const node = this.node(nodeName);
    node.history = node.history.filter((each) => each.resource !== resource);
    this.#indices.delete(node);
  }

  hasHistory(nodeName: string, resource: string): boolean {
    return this.#index(this.node(nodeName)).byResource.has(resource);
  }

  /** Marks a node as fenced, and clears its history and transient attributes. */
  fence(nodeName: string): void {
    const node = this.node(nodeName);
    Object.assign(node, { member: false, daemonOnline: false, join: "down", expected: "down" });
    delete node.memberSince;
    delete node.joinedAt;
    delete node.unclean;
    delete node.leftActive;
    node.attributes = new Map();
    node.history = [];
    node.fencedRemotely = true;
    this.#indices.delete(node);
  }

  #index(node: EditedNode): NodeIndex {
    const known = this.#indices.get(node);
    if (known !== undefined) return known;
    const byResource = new Map(node.history.map((each) => [each.resource, each]));
    const index = { byResource, nextCallId: nextCallId(node) };
    this.#indices.set(node, index);
    return index;
  }
}

/** Whether the record is a completed operation other than a monitor that found nothing running. */
function tellsState({ operation, rc, status }: OperationRecord): boolean {
  return status !== EXECUTION.pending && (operation !== "monitor" || rc !== OCF.notRunning);
}

function newMember(name: string): NodeStatus {
  return {
    name,
    ...JOINED,
    attributes: new Map(),
    history: [],
  };
}

function copyNode(node: NodeStatus): EditedNode {
  const history = node.history.map((each) => ({ ...each, operations: [...each.operations] }));
  return { ...node, attributes: new Map(node.attributes), history };
}

function nextCallId(node: EditedNode): number {
  let highest = 0;
  for (const history of node.history) {
    for (const each of history.operations) highest = Math.max(highest, each.callId);
  }
  return highest + 1;
}
