import type { Instant, Millis } from "../../core/units.ts";
import { lossBound } from "../../model/cluster/watchdog-times.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Silence, ThisNode } from "../contracts/this-node.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { peerGraceMs } from "./grace-agreement.ts";
import { isSpared, lostAt } from "./silences.ts";

const WINDOW_MIN_MS: Millis = 60_000;
const WINDOW_GRACE_PERIODS = 15;
const TOLERATED_GRACE_PERIODS = 3;

/** An expelled node stays away this much longer than the others need to declare it lost. */
const RECOVERY_MS: Millis = 10_000;

interface SilentSpan {
  readonly from: Instant;
  /** Since when this side had quorum without the peer. Before that, the fault may have been on this side. */
  readonly quorateFrom: Instant;
  readonly to: Instant;
}

/** A peer's silent time within the window, where that exceeds the limit. */
interface Excess {
  readonly node: string;
  readonly silentMs: Millis;
  readonly windowMs: Millis;
}

/**
 * Expels a node that keeps returning just in time, since its resources would otherwise never move. The DC
 * orders it to cut itself off. The ordinary grace period follows on both sides.
 */
export class Flapping {
  readonly #spans = new Map<string, readonly SilentSpan[]>();
  readonly #due = new Map<string, Excess>();
  readonly #expelled = new Set<string>();

  /** A peer has rejoined the view. `wasQuorate`: this side had quorum without it. */
  returned(node: NodeFacts, silence: Silence, wasQuorate: boolean): void {
    const { name, incarnation, since, countsFrom } = silence;
    const { now } = node;
    const isInTime = node.members().get(name) === incarnation && now < lostAt(node, silence);
    const recent = (this.#spans.get(name) ?? []).filter(
      ({ to }) => to > now - windowOf(node, name),
    );
    const span = { from: since, quorateFrom: wasQuorate ? countsFrom : now, to: now };
    this.#spans.set(name, isInTime ? [...recent, span] : []);
    this.#expelled.delete(name);
    const excess = this.#excess(node, name, "quorateFrom");
    if (wasQuorate && excess !== undefined) this.#due.set(name, excess);
  }

  /** The peers that exceed the limit and were neither expelled nor lost. */
  unresolved(node: ThisNode): Excess[] {
    return [...this.#spans.keys()]
      .filter((name) => node.members().has(name) || isSpared(node, node.silenceOf(name)))
      .filter((name) => !this.#expelled.has(name))
      .flatMap((name) => this.#excess(node, name, "from") ?? []);
  }

  #excess(node: NodeFacts, name: string, start: "from" | "quorateFrom"): Excess | undefined {
    const windowMs = windowOf(node, name);
    const silentMs = (this.#spans.get(name) ?? []).reduce(
      (sum, span) => sum + Math.max(0, span.to - Math.max(span[start], node.now - windowMs)),
      0,
    );
    const limitMs = TOLERATED_GRACE_PERIODS * peerGraceMs(node, name);
    if (limitMs === 0 || silentMs <= limitMs) return undefined;
    return { node: name, silentMs: Math.round(silentMs), windowMs };
  }

  /** `canSpare`: the cluster keeps its quorum without that member. */
  expel(node: ThisNode, status: CollectedStatus, canSpare: (name: string) => boolean): void {
    const { by, definition } = node;
    for (const [name, excess] of this.#due) {
      const isWanted = by?.acting === false && node.members().has(name) && canSpare(name);
      // A member names its features once it accepts orders.
      if (isWanted && status.get(name)?.features === undefined) continue;
      this.#due.delete(name);
      if (!isWanted) continue;
      this.#expelled.add(name);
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
        { code: "NODE_EXPELLED", ...excess },
        { node: name },
      );
      node.out.push(note);
      node.incidents.witnessed(fact, node.wall(), { node: name });
    }
  }
}

function windowOf(node: NodeFacts, name: string): Millis {
  return Math.max(WINDOW_MIN_MS, WINDOW_GRACE_PERIODS * peerGraceMs(node, name));
}
