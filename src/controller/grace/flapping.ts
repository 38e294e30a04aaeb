import type { Instant, Millis } from "../../core/units.ts";
import { lossBound } from "../../model/cluster/watchdog-times.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Silence, ThisNode } from "../contracts/this-node.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { peerGraceMs } from "./grace-agreement.ts";
import { lostAt } from "./silences.ts";

const WINDOW_MS: Millis = 60_000;
const TOLERATED_GRACE_PERIODS = 3;

/** An expelled node stays away this much longer than the others need to declare it lost. */
const RECOVERY_MS: Millis = 10_000;

/**
 * Expels a node that keeps returning just in time, since its resources would otherwise never move. The DC
 * orders it to cut itself off. The ordinary grace period follows on both sides.
 */
export class Flapping {
  #spans: { readonly name: string; readonly from: Instant; readonly to: Instant }[] = [];
  /** The nodes to expel, with their silent time in the window. */
  readonly #due = new Map<string, Millis>();

  /** A peer has rejoined a view that had quorum without it. */
  returned(node: NodeFacts, silence: Silence): void {
    const { name, incarnation, countsFrom } = silence;
    const begin = node.now - WINDOW_MS;
    const isInTime = node.members().get(name) === incarnation && node.now < lostAt(node, silence);
    this.#spans = this.#spans.filter((span) => span.to > begin && (isInTime || span.name !== name));
    if (!isInTime) return;
    this.#spans.push({ name, from: countsFrom, to: node.now });
    const silentMs = this.#spans
      .filter((span) => span.name === name)
      .reduce((sum, { from, to }) => sum + to - Math.max(from, begin), 0);
    if (silentMs > TOLERATED_GRACE_PERIODS * peerGraceMs(node, name)) this.#due.set(name, silentMs);
  }

  /** `canSpare`: the cluster keeps its quorum without that member. */
  expel(node: ThisNode, status: CollectedStatus, canSpare: (name: string) => boolean): void {
    const { by, definition } = node;
    for (const [name, silentMs] of this.#due) {
      const isWanted = by?.acting === false && node.members().has(name) && canSpare(name);
      // A member names its features once it accepts orders.
      if (isWanted && status.get(name)?.features === undefined) continue;
      this.#due.delete(name);
      if (!isWanted) continue;
      const detectionMs = lossBound(definition.messaging.advertIntervalMs);
      const forMs = detectionMs + peerGraceMs(node, name) + watchdogWait(definition) + RECOVERY_MS;
      const key = `expel-${node.self}-${node.incarnation}-${node.now}`;
      node.send(name, {
        t: "order",
        by,
        order: { kind: "cut-off", key, term: by.term, forMs, isExpelled: true },
      });
      const { fact, note } = loggedFact(
        "warn",
        "node-expelled",
        { code: "NODE_EXPELLED", node: name, silentMs: Math.round(silentMs) },
        { node: name },
      );
      node.out.push(note);
      node.incidents.witnessed(fact, node.wall(), { node: name });
    }
  }
}
