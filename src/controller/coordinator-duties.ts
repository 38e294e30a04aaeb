import type { ThisNode } from "./contracts/this-node.ts";
import { expiredTraces } from "./host/agent-tracing.ts";
import { releaseHeldUp } from "./leadership/leave-permission.ts";
import type { Announcing } from "./planning/announcing.ts";
import type { Coordinator } from "./planning/coordinator.ts";
import { type FailbackMemory, sendFailbacks } from "./planning/failback-memory.ts";
import { noteSettled } from "./planning/left-active-ahead.ts";
import type { RetryOutput } from "./retries/retry-ports.ts";

/** Runs when the cluster has settled. */
export function onSettled(
  node: ThisNode,
  coordinator: Coordinator,
  failbacks: FailbackMemory,
  announcing: Announcing,
): void {
  node.events.add("retries", { kind: "settled" });
  const by = node.by;
  if (by === undefined) return;
  releaseHeldUp(node, coordinator);
  const all = announcing.take();
  if (all !== undefined) {
    for (const name of node.members().keys()) {
      const kept = all.filter((each) => each.node === name);
      const order = { kind: "announce", term: by.term, ...(kept.length > 0 && { kept }) } as const;
      node.send(name, { t: "order", by, order });
    }
  }
  if (by.acting) return;
  dropExpired(node);
  sendFailbacks(node, failbacks);
  noteSettled(node, coordinator);
  node.events.add("calm", { kind: "settled" });
}

/** Carries out the outputs of `FailureRetries`. */
export function fromRetries(node: ThisNode, outputs: readonly RetryOutput[]): void {
  for (const output of outputs) {
    const { by } = node;
    if (by === undefined) return;
    if (output.kind === "note") node.out.push(output);
    else if (output.kind === "replan") {
      node.events.add("coordinator", { kind: "replan", reason: output.reason });
    } else {
      const order = { ...output.order, term: by.term };
      node.send(output.node, { t: "order", by, order });
    }
  }
}

/** Removes expired overrides and traces from the CIB. */
function dropExpired(node: ThisNode): void {
  const wall = node.wall();
  const ids = node.cib.overrides
    .filter((override) => override.expires !== undefined && override.expires <= wall)
    .map((override) => override.id);
  if (ids.length > 0) node.events.propose({ kind: "remove-overrides", ids }, () => undefined);
  for (const command of expiredTraces(node)) node.events.propose(command, () => undefined);
}
