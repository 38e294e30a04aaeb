import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** Identifies the operation history of a resource on a node. */
export interface HistoryRef {
  readonly resource: string;
  readonly node: string;
}

/** Finds the histories of a resource and its members on a node. An undefined resource or node matches all. */
export function findHistories(
  activeDefinition: ActiveDefinition,
  status: CollectedStatus,
  resource: string | undefined,
  where: string | undefined,
): HistoryRef[] {
  const wanted = resource === undefined ? undefined : activeDefinition.expand(resource);
  return status
    .memberNames()
    .filter((member) => where === undefined || member === where)
    .flatMap((member) =>
      (status.get(member)?.history ?? [])
        .map((history) => history.resource)
        .filter((name) => {
          return wanted === undefined || wanted.has(resourceIdOf(name)) || wanted.has(name);
        })
        .map((name) => ({ resource: name, node: member })),
    );
}

/** Clears failures and histories, so that the resources are probed again. */
export function cleanup(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  status: CollectedStatus,
  resource: string | undefined,
  where: string | undefined,
): HistoryRef[] {
  const { by } = node;
  if (by === undefined) return [];
  node.events.add("retries", { kind: "cleaned-up" });
  const cleaned = findHistories(activeDefinition, status, resource, where);
  for (const { resource: name, node: member } of cleaned) {
    const order = { kind: "forget", key: "cleanup", term: by.term, resource: name } as const;
    node.send(member, { t: "order", by, order });
  }
  return cleaned;
}
