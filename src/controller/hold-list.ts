import {
  fencingWithoutQuorum,
  needsAdmission,
  startsWithoutAdmission,
  unadmittedMembers,
} from "./admission/acting-limits.ts";
import { settlingWait } from "./admission/settling-view.ts";
import { isActing } from "./contracts/node-facts.ts";
import type { NodeOrder } from "./contracts/node-message.ts";
import { activates } from "./fencing/overlaps.ts";
import { type HoldRules, holdActions, holdMoves, waitFor } from "./holds/hold-rules.ts";
import { shutdownsWait } from "./leadership/wind-down.ts";
import type { NodeParts } from "./node-parts.ts";
import { quorumWait } from "./peers/lost-quorum.ts";
import { nodesStillReleasing } from "./peers/release-waits.ts";
import { reunionWait } from "./peers/short-reunions.ts";
import { earlierStopsWait } from "./planning/early-returns.ts";
import { allRemnants } from "./remnants/remnants.ts";

/**
 * Every reason why the cluster waits. `model/reports/hold-catalogue.ts` explains each, and `holds/` applies them.
 *
 * A new hold needs an entry in that catalogue and a function here. The function may read any part and must change
 * nothing. Within a stage, the holds apply in this order.
 */
export const HOLD_RULES: HoldRules<NodeParts> = {
  planning: {
    NO_DEFINITION: ({ node, definition: { active } }) =>
      (!isActing(node) && !active.committed) || active.leftOutBy !== undefined
        ? waitFor([node.self])
        : undefined,
    STATE_CONFLICT: ({ definition: { active, store } }) =>
      active.isDisputed ? { nodes: [...store.lost.conflicting.keys()].sort() } : undefined,
    ROLE_CHANGE: ({ node: { by, view, self } }) =>
      by !== undefined && by.acting === view?.quorum.quorate ? waitFor([self]) : undefined,
    RESTARTING: ({ peers }) => waitFor(peers.restarts.awaited.keys()),
    LETTING_GO: ({ node, peers, planning }) =>
      waitFor(nodesStillReleasing(node, peers.releaseWaits, planning.coordinator.status)),
    TIE_BREAKER: ({ node, peers }) =>
      peers.arbitration.isDeciding() ? { nodes: node.view?.quorum.missing ?? [] } : undefined,
    SETTLING: ({ node, peers, admission }) =>
      settlingWait(node, peers.membership, admission.waiting),
    LOST_AGAIN: ({ node, peers }) => reunionWait(node, peers.reunions),
    QUORUM_MAY_RETURN: ({ node, peers }) => quorumWait(node, peers.lostQuorum),
    RETURNING: ({ fencing }) => waitFor(fencing.departures.returningMembers()),
    ADMISSION: ({ admission }) => waitFor(admission.waiting.unrecorded()),
  },
  coordinator: {
    NO_STATUS: ({ planning }) => waitFor(planning.coordinator.status.missing()),
    PLAN_RATE: ({ planning: { coordinator } }) =>
      coordinator.pacedUntil === undefined
        ? undefined
        : { nodes: [], until: coordinator.pacedUntil },
  },
  input: {
    NO_MOVES: ({ node, peers, planning }) =>
      holdMoves(unadmittedMembers(node, peers.ownReport, planning.coordinator.status)),
    UNPROBED: ({ planning: { coordinator } }) =>
      holdMoves(
        coordinator.status.memberNames().filter((name) => coordinator.status.get(name)?.unprobed),
      ),
    BLOCKED: (parts, policy) => parts.blocks.wait(policy, allRemnants(parts, policy)),
    RETRYING: ({ retries }, policy) => retries.wait(policy),
    COUNTED_OFF: ({ fencing }) => fencing.returned.wait(),
  },
  actions: {
    STALE_COPY: (parts) => {
      const found = allRemnants(parts).filter(({ stale }) => stale.length > 0);
      const primitives = found.flatMap(({ stale }) => stale);
      const nodes = found.map(({ node }) => node);
      return holdActions(nodes, (action) => activates(action, primitives));
    },
    EARLIER_STOP: ({ node, planning }, plan) =>
      earlierStopsWait(node.definition, planning.coordinator, plan),
    PROBING: ({ admission }) => {
      const nodes = admission.waiting.probing();
      return holdActions(nodes, ({ kind, node = "" }) => kind === "fence" && nodes.includes(node));
    },
    NOT_ADMITTED: ({ node, peers, planning }) =>
      startsWithoutAdmission(node, peers.ownReport, planning.coordinator.status),
    NO_RIGHT_TO_FENCE: ({ node, peers, planning }, plan) =>
      fencingWithoutQuorum(node, peers.ownReport, planning.coordinator.status, plan),
    OWN_GRACE: ({ node, grace, planning }) => grace.ownWait(node, planning.coordinator.status),
    GRACE_PERIOD: ({ node, grace, planning }) =>
      grace.silenceWait(node, planning.coordinator.status),
    WINDING_DOWN: ({ planning }, plan) => shutdownsWait(planning.coordinator, plan),
  },
  orders: {
    PAUSED: ({ fencing }, order) => fencing.stale.orderWait(order),
    LEAVING: ({ node, leadership }, order) =>
      leadership.leave.isReleased && isStart(order)
        ? { nodes: [node.self], refusal: "is about to leave" }
        : undefined,
    NOT_JOINED: ({ node, peers }, order) =>
      !peers.ownReport.isAdmitted && order.kind === "execute" && needsAdmission(node, order.request)
        ? { nodes: [node.self], refusal: "has not joined a quorum yet" }
        : undefined,
    WATCHDOG: ({ node, fencing }, order) =>
      isStart(order) && !fencing.watchdog.mayStart() ? waitFor([node.self]) : undefined,
  },
};

const STARTING: ReadonlySet<string> = new Set(["start", "promote", "migrate_from"]);

function isStart(order: NodeOrder): boolean {
  return order.kind === "execute" && STARTING.has(order.request.operation);
}
