import { changesState } from "../../lrm/local-instance.ts";
import { EXECUTION } from "../../model/agents/exit-code.ts";
import type { OperationRequest } from "../../model/agents/operation.ts";
import type { RunningOperation } from "../../model/agents/running-operation.ts";
import type { OperationRecord, ResourceHistory } from "../../model/cluster/cluster-status.ts";
import type { InFlightAction } from "../../transition/transition-events.ts";
import { historyOf } from "../contracts/status-delta.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

export interface ReportedOperation extends RunningOperation {
  readonly record: OperationRecord;
}

/**
 * The operations that members run without an order from this DC: those of an earlier DC, of a side without quorum,
 * or of a node's own decision. Plans wait for them as for the DC's own.
 *
 * Their probes are not tracked. The engine plans another probe, which the node runs after the first.
 */
export class InheritedWork {
  #running: readonly ReportedOperation[] = [];
  /** Starts and promotions whose notifications the earlier DC can no longer send. */
  #unnotified: readonly ReportedOperation[] = [];

  /** The inherited operations that were running when the last plan began. */
  get running(): readonly ReportedOperation[] {
    return this.#running;
  }

  clear(): void {
    this.#running = [];
    this.#unnotified = [];
  }

  /** Call when a plan begins. Returns the options for the engine. */
  forPlan(
    status: CollectedStatus,
    inFlight: readonly InFlightAction[],
  ): Record<"running" | "unnotified", readonly RunningOperation[]> {
    const ordered = new Set(inFlight.map(({ key }) => key));
    const ended = this.#running.filter((each) => !isRunning(status, each));
    this.#running = reportedOperations(status).filter(({ key }) => !ordered.has(key));
    this.#unnotified = [...this.#unnotified, ...ended].filter((each) => isLatest(status, each));
    const busy = new Set(this.#running.map(({ resource }) => resource));
    return {
      running: [...inFlight.flatMap(ownOperation), ...this.#running],
      unnotified: this.#unnotified.filter(({ resource }) => !busy.has(resource)),
    };
  }

  hasEnded(status: CollectedStatus): boolean {
    return this.#running.some((each) => !isRunning(status, each));
  }

  /** Call for each operation that the DC orders. */
  ordered({ resource, meta }: OperationRequest): void {
    if (meta["CRM_meta_notify_type"] !== "post") return;
    this.#unnotified = this.#unnotified.filter(
      (each) => each.resource !== resource || each.operation !== meta["CRM_meta_notify_operation"],
    );
  }
}

function reportedOperations(status: CollectedStatus): ReportedOperation[] {
  const found: ReportedOperation[] = [];
  for (const node of status.memberNames()) {
    for (const history of status.get(node)?.history ?? []) {
      for (const record of pendingIn(history)) {
        const { operation, notify, transitionKey: key = "" } = record;
        const { resource } = history;
        found.push({ key, node, resource, operation, notify, isInherited: true, record });
      }
    }
  }
  return found;
}

function pendingIn({ operations, notifying }: ResourceHistory): OperationRecord[] {
  if (notifying !== undefined) return [notifying];
  return operations.filter((each) => each.status === EXECUTION.pending && changesState(each));
}

function isRunning(status: CollectedStatus, { node, resource, key }: RunningOperation): boolean {
  const history = historyOf(resource, status.get(node)?.history ?? []);
  return history !== undefined && pendingIn(history).some((each) => each.transitionKey === key);
}

/** Whether no later operation has replaced the record. */
function isLatest(status: CollectedStatus, { node, resource, key }: RunningOperation): boolean {
  const history = historyOf(resource, status.get(node)?.history ?? []);
  return history?.operations.some((each) => each.transitionKey === key) === true;
}

function ownOperation({ key, action }: InFlightAction): RunningOperation[] {
  const { kind, operation, notify, node = "", recordedAs: resource = action.resource } = action;
  if (kind !== "resource" || resource === undefined) return [];
  return [{ key, node, resource, operation, notify, isInherited: false }];
}
