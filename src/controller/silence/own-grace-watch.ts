import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import { spanText } from "../../core/span-text.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { isQuorate } from "../contracts/node-facts.ts";
import type { GraceParts } from "./grace-parts.ts";

import { isCutOff } from "./grace-parts.ts";

/** Renews this node's grace period while it serves a DC, and reports when that period begins and ends. */
export class OwnGraceWatch {
  readonly #parts: GraceParts;
  #isCutOff = false;

  constructor(parts: GraceParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node, grace } = parts;
    const graceMs = grace.agreement.ownGraceMs(node);
    const { executor } = parts.planning;
    const ms = isQuorate(node) && executor.servesDc ? grace.own.renew(node) : undefined;
    if (ms !== undefined && ms < graceMs) {
      const values = { node: node.self, ms: Math.round(ms), graceMs };
      const told = loggedFact("warn", "interruption", { code: "INTERRUPTION", ...values }, values);
      node.out.push(told.note);
      node.incidents.witnessed(told.fact, node.wall(), { node: node.self });
    }
    const until = grace.ownUntil(node);
    const wasCutOff = this.#isCutOff;
    this.#isCutOff = isCutOff(parts);
    if (this.#isCutOff && !wasCutOff) {
      const message = `quorum is lost, and has ${spanText(until! - node.now)} to return before no-quorum-policy applies (grace-period); quick resources do not wait`;
      node.out.push(note("warn", "grace-begun", message));
    }
    const isOver =
      graceMs > 0 &&
      !isQuorate(node) &&
      until === undefined &&
      executor.activeResources().length > 0;
    node.records.publish(RECORDS.graceOver, isOver);
  }
}
