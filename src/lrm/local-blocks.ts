import { textHash } from "../core/text-hash.ts";
import { EXECUTION, isActiveCode } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import { blockAttribute, blockText, confirmStoppedCommand } from "../model/agents/stop-block.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { ActiveResources } from "./active-resources.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalInput } from "./local-events.ts";
import type { AgentRun } from "./local-instance.ts";
import type { LocalRecords } from "./local-records.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { hasFailed } from "./operation-history.ts";
import type { StepOutputs } from "./step-outputs.ts";

interface Parts {
  readonly active: ActiveResources;
  readonly records: LocalRecords;
  readonly instances: InstanceTable;
  readonly outputs: StepOutputs;
}

/** Their success shows that the configuration runs. */
const PROOFS: ReadonlySet<string> = new Set(["start", "monitor", "migrate_from", "promote"]);

/**
 * Blocks an instance whose stop fails before its configuration has ever run. Only a successful stop with the same
 * parameters, an operator's confirmation or a reboot ends the block. A probe does not, since it may miss the
 * remains of a failed start. `controller/blocks` is the DC's side.
 */
export class LocalBlocks {
  readonly #parts: Parts;
  readonly #published = new Set<string>();
  /** Confirmed while a stop was running. Its result does not count. */
  readonly #dismissed = new WeakSet<AgentRun>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Adds the instance's block to the node's status. Returns false if it has none. */
  publish(resource: string): boolean {
    const block = this.#parts.active.blockOf(resource);
    if (block === undefined) return false;
    this.#published.add(resource);
    this.#parts.records.setAttribute(blockAttribute(resource), blockText(block));
    return true;
  }

  /** To be called in the step that records the result, so that no DC sees the failed stop without its block. */
  ended(run: AgentRun, outcome: RecordedOutcome): void {
    const { active, records } = this.#parts;
    const { resource, operation } = run.request;
    if (this.#dismissed.has(run)) records.forget(resource);
    else if (this.#published.has(resource)) {
      if (!active.has(resource)) this.#end(resource, "its stop has succeeded");
    } else if (operation === "stop") {
      if (hasFailed(run.request, outcome) && this.#mayBlock(run.asked)) this.#begin(run, outcome);
    } else if (PROOFS.has(operation) && outcome.status === EXECUTION.done) {
      if (isActiveCode(outcome.rc)) active.markAsRun(resource);
    }
  }

  /** Returns the stops to run. */
  take(
    input: Extract<LocalInput, { kind: "unblock" | "blocks-recorded" }>,
    term: number,
  ): OperationRequest[] {
    const { active, instances, records } = this.#parts;
    if (input.kind === "blocks-recorded") {
      for (const resource of this.#published) {
        const block = active.blockOf(resource)!;
        if (!block.isRecorded && input.ids.includes(block.id))
          active.setBlock(active.requestOf(resource)!, { ...block, isRecorded: true });
      }
      return [];
    }
    const { resource, id, confirmedBy } = input;
    if (active.blockOf(resource)?.id !== id) return [];
    const instance = instances.find(resource);
    if (confirmedBy === undefined) {
      const stop = active.stops.request(active.requestOf(resource)!, "stop", term);
      return instance?.isStopping ? [] : [{ ...stop, isRetry: true }];
    }
    if (instance?.run !== undefined) this.#dismissed.add(instance.run);
    active.deactivate(resource);
    records.forget(resource);
    this.#end(resource, `${confirmedBy} confirmed that it is stopped`);
    return [];
  }

  #mayBlock(stop: OperationRequest): boolean {
    const { isUntried } = this.#parts.active.requestOf(stop.resource) ?? stop;
    const onFail = stop.meta["CRM_meta_on_fail"]?.toLowerCase() ?? "block";
    return isUntried === true && onFail === "block";
  }

  #begin({ request, callId, startedAt }: AgentRun, outcome: RecordedOutcome): void {
    const { resource, key } = request;
    const id = textHash(`${key} ${callId} ${startedAt}`).toString(36);
    const result = outcome.status === EXECUTION.timeout ? "timed out" : `exit code ${outcome.rc}`;
    const cause = outcome.exitReason || result + this.#startReason(resource);
    this.#parts.active.setBlock(request, { id, cause });
    this.publish(resource);
    const message = `${resource} is blocked: its stop failed; this node is not fenced, because that configuration has never run`;
    const hint = `correct the definition and check that nothing of it runs here, then: ${confirmStoppedCommand(resourceIdOf(resource))}`;
    this.#parts.outputs.note("error", "blocked", message, { resource, hint });
  }

  /** Many agents name a bad parameter only when they start. */
  #startReason(resource: string): string {
    const { history } = this.#parts.records.status([]);
    const runs = history.find((each) => each.resource === resource)?.runs;
    const reason = runs?.find(({ operation }) => operation === "start")?.exitReason;
    return reason ? `; its start reported: ${reason}` : "";
  }

  /** The history goes too, because a DC would fence the node for the failed stop in it. */
  #end(resource: string, reason: string): void {
    const { records, outputs } = this.#parts;
    this.#published.delete(resource);
    records.setAttribute(blockAttribute(resource), undefined);
    records.forgetHistory(resource);
    records.clearFailures(resource, "stop");
    outputs.note("info", "unblocked", `${resource} is no longer blocked: ${reason}`, { resource });
  }
}
