import { noteServices } from "./balancing/service-faults.ts";
import type { CoordinatorOutput } from "./contracts/coordinator-ports.ts";
import type { NodeMessage } from "./contracts/node-message.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import { onSettled } from "./coordinator-duties.ts";
import { recordLeave } from "./fencing/departures.ts";
import type { NodeParts } from "./node-parts.ts";
import type { Coordinator } from "./planning/coordinator.ts";
import type { FailureRetries } from "./retries/failure-retries.ts";
import { noteReleaseWait } from "./silence/grace-parts.ts";
import { fenceForPlan } from "./wanted-fencings.ts";
import { judgeSettled } from "./watch-health.ts";

/** Carries out the outputs of the coordinator. */
export function fromCoordinator(parts: NodeParts, outputs: readonly CoordinatorOutput[]): void {
  const { node } = parts;
  for (const output of outputs) {
    switch (output.kind) {
      case "tell":
        sendToMember(
          node,
          parts.planning.coordinator,
          parts.retries,
          output.node,
          parts.blocks.haveRun.marked(node, output.message),
        );
        break;
      case "fence":
        parts.admission.waiting.learnIncarnations();
        fenceForPlan(parts, output);
        break;
      case "fencing-unwanted":
        parts.fencing.open.withdraw(output.keys);
        break;
      case "planned":
        parts.planning.announcing.planned(output.plan);
        if (parts.retries.routine.begins(output.plan)) break;
        noteServices(node, parts.planning.coordinator);
        noteReleaseWait(parts);
        node.incidents.planned(output.plan, output.transitionId, node.wall(), leavingNodes(parts));
        break;
      case "settled":
        judgeSettled(parts);
        onSettled(
          node,
          parts.planning.coordinator,
          parts.planning.failbacks,
          parts.planning.announcing,
        );
        break;
      case "note":
        node.out.push(parts.retries.routine.told(output));
        break;
      default:
        node.out.push(output);
    }
  }
}

/** Sends a message to a member. Permission to leave is committed before it is sent. */
function sendToMember(
  node: ThisNode,
  coordinator: Coordinator,
  retries: FailureRetries,
  name: string,
  message: NodeMessage,
): void {
  const isRoutine = (resource: string) => retries.routine.covers(resource, name);
  const tell = () => node.send(name, asRoutine(message, isRoutine));
  if (message.t === "order" && message.order.kind === "shutdown")
    recordLeave(node, coordinator, name, tell);
  else tell();
}

/** Marks a request as a retry if its failure is expected. */
function asRoutine(message: NodeMessage, isRoutine: (resource: string) => boolean): NodeMessage {
  if (message.t !== "order" || message.order.kind !== "execute") return message;
  const { request } = message.order;
  if (!isRoutine(request.resource)) return message;
  return { ...message, order: { kind: "execute", request: { ...request, isRetry: true } } };
}

function leavingNodes({ planning }: NodeParts): string[] {
  const { status } = planning.coordinator;
  return status.memberNames().filter((name) => status.isLeaving(name));
}
