import type { Note } from "../../core/note.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan, SummaryRow } from "../../model/reports/plan.ts";
import type { RememberedFailure } from "../state/failed-resources.ts";

/** Notes of a coordinator about the plan under way. */
const ABOUT_PLAN: ReadonlySet<string> = new Set(["plan", "settled", "action-failed"]);

/** These rows of a plan begin something: what waits for the resource that is tried. */
const BEGINNING: ReadonlySet<string> = new Set(["start", "promote"]);

/**
 * Which events belong to a try that was made before. They are not worth a line: of a resource that fails for
 * days the log, the timeline and alerts tell that it is tried again, and that it runs.
 */
export class RetryRoutine {
  /** `web node1`: it is tried there at present. */
  #tried: ReadonlySet<string> = new Set();
  /** The plan under way is no more than a try of something that failed before. */
  #isTry = false;

  began(failures: readonly RememberedFailure[]): void {
    this.#tried = new Set(failures.map(({ resource, node }) => key(resource, node)));
  }

  ended(): void {
    this.#tried = new Set();
  }

  /** An operation of a resource that is tried. */
  covers(resource: string, node: string): boolean {
    return this.#tried.size > 0 && this.#tried.has(key(resource, node));
  }

  /** A result that tells nothing new. That it has started is news. */
  isRoutine({ resource, node, record }: OperationResult): boolean {
    const started = record.operation === "start" && record.rc === 0 && record.status === 0;
    return !started && this.covers(resource, node);
  }

  /** A plan begins; true: it is no more than a try. */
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

  /** A note as it is to be logged. */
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
