import { errorText } from "../core/error-text.ts";
import { note } from "../core/note.ts";
import type { Instant } from "../core/units.ts";
import { lastOperations } from "../health/last-operations.ts";
import type { ResourceFacts } from "../health/planned-stops.ts";
import type { Plan } from "../model/reports/plan.ts";
import { TIMELINE_KEPT } from "../model/reports/timeline-retention.ts";
import { needsIn } from "../policy/resource-needs.ts";
import { noteServices } from "./balancing/service-faults.ts";
import { coordinatorOf } from "./contracts/node-facts.ts";
import type { NodeParts } from "./node-parts.ts";
import { statusQuestion, statusReport } from "./node-report.ts";
import { requestPorts } from "./request-ports.ts";

/*
 * Opens and resolves incidents according to the status. This only writes to the timeline: nothing that
 * plans, fences or counts votes depends on it.
 */

/** To be called when the cluster has settled. Its plan then describes the current state. */
export function judgeSettled(parts: NodeParts): void {
  const { coordinator } = parts.planning;
  noteServices(parts.node, coordinator);
  judge(parts, coordinator.plan, true);
}

/** Judges the health when a wait has ended, or when the cluster does not settle. */
export class HealthWatch {
  readonly #parts: NodeParts;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node, reports } = parts;
    const { coordinator } = parts.planning;
    if (!isResponsible(parts)) {
      reports.outages.reset();
      return;
    }
    if (!reports.outages.takeDue(node.now, coordinator.settled)) return;
    if (coordinator.settled) judgeSettled(parts);
    else if (node.by === undefined) judge(parts, undefined, false);
    // The resources of a daemon that restarts keep running.
    else if (parts.peers.restarts.awaited.size === 0) {
      requestPorts(parts).whatIf(statusQuestion(parts), (plan) => {
        if ((plan ?? coordinator.planProblem) !== undefined && !coordinator.settled)
          judge(parts, plan, false);
      });
    }
  }

  nextDeadline(): Instant | undefined {
    return this.#parts.reports.outages.nextDeadline();
  }
}

/** If no DC can be elected, the first member reports that. */
function isResponsible({ node, definition }: NodeParts): boolean {
  if (definition.active.leftOutBy !== undefined) return false;
  return (
    node.by !== undefined ||
    (coordinatorOf(node) === undefined && node.view?.members[0] === node.self)
  );
}

function resourceFacts({ node }: NodeParts): ResourceFacts {
  return {
    needs: needsIn(node.definition.policy),
    last: lastOperations(node.incidents.timeline.last(TIMELINE_KEPT)),
  };
}

function judge(parts: NodeParts, plan: Plan | undefined, isSettled: boolean): void {
  const { node, reports } = parts;
  try {
    const report = statusReport(parts, plan, { isComplete: false });
    const incidents = node.incidents.timeline.state();
    node.incidents.judged(
      node.wall(),
      reports.outages.judge(node.now, report, incidents, isSettled, () => resourceFacts(parts)),
    );
  } catch (error) {
    // A defect in an observer must not end one DC after the other.
    node.out.push(
      note(
        "error",
        "health-failed",
        `incidents are not updated, because of a defect: ${errorText(error)}`,
      ),
    );
  }
  reports.sharing.observe(node.now);
}
