import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { Silence, ThisNode } from "../contracts/this-node.ts";
import { releasedAt } from "../grace/grace.ts";
import { isSpared, lostAt } from "../grace/silences.ts";
import { isQuorateWithout } from "../planning/what-if-plans.ts";
import type { GraceParts } from "./grace-parts.ts";
import { isResponsibleFor, noteReleaseWait } from "./grace-parts.ts";

/** Applies the rules of the grace period (`grace/grace.ts`) to the peers: when they are lost, off, or flapping. */
export class SilentPeers {
  readonly #parts: GraceParts;
  /** The silence that the membership has been told to tolerate. */
  #toleratedMs: Millis = 0;
  /** Deadlines up to this time have been acted on. */
  #settledAt: Instant = Number.NEGATIVE_INFINITY;

  constructor(parts: GraceParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node, grace, peers } = parts;
    const { status } = parts.planning.coordinator;
    const graceMs = grace.agreement.ownGraceMs(node);
    this.#settledAt = node.now;
    if (graceMs !== this.#toleratedMs) {
      this.#toleratedMs = graceMs;
      node.events.add("membership", { kind: "tolerate", ms: graceMs });
    }
    if (isDc(node)) grace.agreement.record(node, peers.membership);
    else grace.unaffected.reset();
    grace.flapping.expel(node, status, (name) =>
      isQuorateWithout(node, parts.definition.store, status, name),
    );
    const waits = grace.waits(node, status);
    const judged = waits.silent.filter(({ name }) => isResponsibleFor(parts, name));
    const yielded = grace.silences.all().filter(({ name }) => parts.fencing.turns.isYielding(name));
    grace.proof.reconcile(node, parts.fencing, [
      ...judged.filter((each) => isSpared(node, each)),
      ...yielded,
    ]);
    for (const silence of judged) reportLoss(node, silence);
    noteReleaseWait(parts);
  }

  nextDeadline(): Instant | undefined {
    const { node, grace } = this.#parts;
    const ends = grace.silences
      .all()
      .flatMap((each) => [lostAt(node, each), releasedAt(node, each)]);
    if (grace.own.since !== undefined)
      ends.push(grace.own.since + grace.agreement.ownGraceMs(node));
    return earliest([...ends.filter((at) => at > this.#settledAt), grace.proof.dueAt]);
  }
}

function reportLoss(node: ThisNode, silence: Silence): void {
  if (silence.isReported || silence.incarnation === undefined || isSpared(node, silence)) return;
  silence.isReported = true;
  const values = {
    node: silence.name,
    silentMs: Math.round(node.now - silence.since),
    isOff: silence.isOff,
  };
  const told = loggedFact("warn", "grace-over", { code: "GRACE_OVER", ...values }, values);
  const entry = node.incidents.timeline.step(node.wall(), "detection", told.fact, {
    node: silence.name,
  });
  node.out.push(told.note, { kind: "timeline", entry }, { kind: "changed" });
}
