import { isSameAgent } from "../../model/agents/agent-name.ts";
import { EXECUTION } from "../../model/agents/exit-code.ts";
import { lastOneShot } from "../../model/agents/possibly-active.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Node, Resource } from "../state/entities.ts";
import { primitivesOf, topOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import type { RecordedConfiguration } from "./earlier-configurations.ts";

/** An instance that may be active on one node. */
export interface Copy extends RecordedConfiguration {
  /** The id of its primitive. */
  readonly id: string;
  readonly node: Node;
  /** Undefined while a restarted daemon has not probed it. */
  readonly resource: Resource | undefined;
  readonly last: OperationRecord | undefined;
  /** Whether the definition still has its name, and its agent and parameters. */
  readonly fate: "kept" | "changed" | "removed";
}

/** Unlike `runningOn`, this includes instances whose stop or demotion is under way. */
export function activeCopies(ws: WorkingSet): Copy[] {
  const copies = unprobedCopies(ws);
  for (const resource of ws.resources.flatMap((top) => primitivesOf(top))) {
    const { histories, runningOn, pendingTask } = resource.found;
    for (const node of pendingTask === undefined ? runningOn : ws.nodes) {
      const history = histories[node.index];
      const last = lastOneShot(history?.entries.map(({ record }) => record) ?? []);
      const isChanging = last?.status === EXECUTION.pending && last.operation !== "monitor";
      if (!runningOn.includes(node) && !(isChanging && node.online)) continue;
      const recorded = { agent: history?.agent, digest: last?.digest, last };
      const fate = fateOf(ws, resource, node, recorded);
      copies.push({ id: resourceIdOf(resource.baseId), node, resource, ...recorded, fate });
    }
  }
  return copies;
}

function unprobedCopies(ws: WorkingSet): Copy[] {
  return ws.status.nodes.flatMap(({ name, unprobed = [] }) => {
    const node = ws.nodeByName.get(name);
    if (!node?.online) return [];
    return unprobed.map(({ resource, agent, digest }): Copy => {
      const id = resourceIdOf(resource);
      const recorded = { agent, digest, last: undefined };
      const defined = ws.byBaseId.get(id)?.find(({ variant }) => variant === "primitive");
      const fate = defined ? fateOf(ws, defined, node, recorded) : "removed";
      return { id, node, resource: undefined, ...recorded, fate };
    });
  });
}

function fateOf(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  { agent, digest, last }: Pick<Copy, "agent" | "digest" | "last">,
): Copy["fate"] {
  if (topOf(resource).found.orphan) return "removed";
  if (agent === undefined || digest === undefined) return "kept";
  if (!isSameAgent(agent, resource.config.agent!)) return "changed";
  if (ws.services.callOn(resource, node, "start", 0).digest === digest) return "kept";
  if (last === undefined) return "changed";
  const verdict = ws.services.compareDigest(resource, node, last);
  const needsRestart = verdict === "changed" && last.restartDigest === undefined;
  return needsRestart || verdict === "restart" ? "changed" : "kept";
}
