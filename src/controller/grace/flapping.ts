import type { Instant, Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { lossBound } from "../../model/cluster/watchdog-times.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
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
  readonly to: Instant;
  /** How long this side had quorum without the peer. Otherwise the fault may have been on this side. */
  readonly quorateMs: Millis;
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
  /** The `quorateMs` of the silences that go on, up to the last view. */
  readonly #quorateMs = new Map<string, Millis>();
  /** When the silence began in which a peer was last lost. Gaining quorum restarts its count, but does not undo that. */
  readonly #lostSince = new Map<string, Instant>();
  #viewedAt: Instant = 0;

  /** `silences` are those of the view `before`. */
  viewed(node: NodeFacts, before: View | undefined, view: View, silences: Silence[]): void {
    const addedMs = before?.quorum.quorate ? node.now - this.#viewedAt : 0;
    this.#viewedAt = node.now;
    for (const silence of silences) {
      const { name } = silence;
      const quorateMs = (this.#quorateMs.get(name) ?? 0) + addedMs;
      const isBack = view.joined.includes(name);
      this.#quorateMs.set(name, isBack ? 0 : quorateMs);
      if (node.now >= lostAt(node, silence)) this.#lostSince.set(name, silence.since);
      if (isBack) this.#returned(node, silence, quorateMs);
    }
  }

  /** This node did not run for `ms` until `to`. One of two nodes stays the DC, and no view shows it its own silence. */
  paused(node: NodeFacts, to: Instant, ms: Millis): void {
    if (ms > lossBound(node.definition.messaging.advertIntervalMs))
      this.#add(
        node,
        node.self,
        { from: to - ms, to, quorateMs: 0 },
        ms < peerGraceMs(node, node.self),
      );
  }

  #returned(node: NodeFacts, silence: Silence, quorateMs: Millis): void {
    const { name, incarnation, since } = silence;
    const { now } = node;
    const wasLost = this.#lostSince.get(name) === since || quorateMs >= peerGraceMs(node, name);
    const isInTime = node.members().get(name) === incarnation && !wasLost;
    this.#add(node, name, { from: since, to: now, quorateMs }, isInTime);
    this.#expelled.delete(name);
    const excess = this.#excess(node, name, "with quorum");
    if (quorateMs > 0 && excess !== undefined) this.#due.set(name, excess);
  }

  /** A node that was lost begins anew. */
  #add(node: NodeFacts, name: string, span: SilentSpan, isInTime: boolean): void {
    const recent = (this.#spans.get(name) ?? []).filter(
      ({ to }) => to > node.now - windowOf(node, name),
    );
    this.#spans.set(name, isInTime ? [...recent, span] : []);
  }

  /** The nodes that exceed the limit and were neither expelled nor lost. */
  unresolved(node: ThisNode): Excess[] {
    return [...this.#spans.keys()]
      .filter((name) => node.members().has(name) || isSpared(node, node.silenceOf(name)))
      .filter((name) => !this.#expelled.has(name))
      .flatMap((name) => this.#excess(node, name, "all") ?? []);
  }

  #excess(node: NodeFacts, name: string, counts: "all" | "with quorum"): Excess | undefined {
    const windowMs = windowOf(node, name);
    const silentMs = (this.#spans.get(name) ?? []).reduce((sum, { from, to, quorateMs }) => {
      const ms = Math.max(0, to - Math.max(from, node.now - windowMs));
      return sum + (counts === "all" ? ms : Math.min(ms, quorateMs));
    }, 0);
    const limitMs = TOLERATED_GRACE_PERIODS * peerGraceMs(node, name);
    if (limitMs === 0 || silentMs <= limitMs) return undefined;
    return { node: name, silentMs: Math.round(silentMs), windowMs };
  }

  /** `canSpare`: the cluster keeps its quorum without that member. */
  expel(node: ThisNode, status: CollectedStatus, canSpare: (name: string) => boolean): void {
    const { by, definition } = node;
    for (const [name, excess] of this.#due) {
      // The return of a node that was cut off in one direction can cause an election.
      const isElecting =
        !isQuorate(node) || by?.acting === true || coordinatorOf(node) === undefined;
      if (isElecting && this.#excess(node, name, "with quorum") !== undefined) continue;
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
