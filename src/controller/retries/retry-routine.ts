import type { Note } from "../../core/note.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan, SummaryRow } from "../../model/reports/plan.ts";
import type { RememberedFailure } from "../state/failed-resources.ts";

/** The DC's log events about the current plan. */
const ABOUT_PLAN: ReadonlySet<string> = new Set(["plan", "settled", "action-failed"]);

/** The actions of resources that were waiting for the retried one. */
const BEGINNING: ReadonlySet<string> = new Set(["start", "promote"]);

/**
 * Identifies the events of a retry, so that they can be suppressed. If a resource fails for days, the log, the
 * timeline and alerts report only that it is being retried and that it finally runs.
 */
export class RetryRoutine {
  /** The retries in progress, as `RESOURCE NODE`. */
  #tried: ReadonlySet<string> = new Set();
  /** Whether the current plan consists only of a retry. */
  #isTry = false;

  began(failures: readonly RememberedFailure[]): void {
    this.#tried = new Set(failures.map(({ resource, node }) => key(resource, node)));
  }

  ended(): void {
    this.#tried = new Set();
  }

  /** Whether the resource is being retried on that node. */
  covers(resource: string, node: string): boolean {
    return this.#tried.size > 0 && this.#tried.has(key(resource, node));
  }

  /** Whether a result can be suppressed. A successful start is always reported. */
  isRoutine({ resource, node, record }: OperationResult): boolean {
    const started = record.operation === "start" && record.rc === 0 && record.status === 0;
    return !started && this.covers(resource, node);
  }

  /** Notes the start of a plan, and returns whether it consists only of a retry. */
  begins(plan: Plan): boolean {
    this.#isTry = this.#isTryOnly(plan);
    return this.#isTry;
  }

  #isTryOnly({ summary }: Plan): boolean {
    const isTry = ({ resource = "", to = "", node = "", from = "" }: SummaryRow): boolean =>
      [to, node, from].some((each) => this.covers(resource, each));
    const rest = summary.filter((row) => !isTry(row) && row.blocked !== true);
    return summary.some(isTry) && rest.every(({ action }) => BEGINNING.has(action));
  }

  /** Lowers the level of a note that belongs to a retry. */
  told(note: Note): Note {
    const { event, fields } = note;
    const { resource } = fields ?? {};
    const isRoutine = ABOUT_PLAN.has(event)
      ? this.#isTry
      : typeof resource === "string" && this.#isTriedAnywhere(resource);
    return isRoutine ? { ...note, level: "debug" } : note;
  }

  #isTriedAnywhere(resource: string): boolean {
    return [...this.#tried].some((each) => each.startsWith(key(resource, "")));
  }
}

function key(resource: string, node: string): string {
  return `${resourceIdOf(resource)} ${node}`;
}
