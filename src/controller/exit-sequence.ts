import type { NodeParts } from "./node-parts.ts";
import { keepTimelineAtExit } from "./reports/timeline-rules.ts";
import { takeEvents } from "./take-event.ts";

/** Adds the last outputs of a daemon, in the step in which any part has asked for its exit. */
export class ExitSequence {
  readonly #parts: NodeParts;
  #isDone = false;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const { node, reports } = this.#parts;
    const exitAt = node.out.findIndex(({ kind }) => kind === "exit");
    if (exitAt < 0 || this.#isDone) return;
    this.#isDone = true;
    // The order to the watchdog must precede the exit.
    const rest = node.out.splice(exitAt);
    node.events.add("selfFence", { kind: "exit" });
    takeEvents(this.#parts);
    node.out.push(...rest);
    keepTimelineAtExit(node, reports.sharing);
  }
}
