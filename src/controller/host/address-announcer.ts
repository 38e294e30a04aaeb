import { type Note, note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { LocalInput } from "../../lrm/local-events.ts";
import {
  type AddressClaim,
  type AnnounceMode,
  addressConflictName,
} from "../../model/network/announcement.ts";
import type { AddressResource } from "../../policy/address-resources.ts";

/** The right of a node to announce its addresses. */
export type AnnounceRight =
  /** It has quorum, and the DC knows its resources. */
  | "quorum"
  /** It has quorum, but no DC has collected its status yet. */
  | "pending"
  /** It continues without quorum under `no-quorum-policy: ignore`. */
  | "alone"
  | "none";

export interface AnnouncerFacts {
  readonly right: AnnounceRight;
  readonly advertIntervalMs: Millis;
  readonly resources: readonly AddressResource[];
  /** The instances that are active on this node. */
  readonly active: readonly string[];
  /** These stop as soon as the right is lost, which ends their repetitions. */
  readonly quick: ReadonlySet<string>;
}

type Output = Extract<LocalInput, { kind: "announce" | "set-attribute" }> | Note;

interface Conflict {
  claim: AddressClaim;
  dueAt: Instant;
  /** The claim was repeated since the last round. */
  isRepeated: boolean;
  rounds: number;
  isReported: boolean;
}

const NEVER: Instant = Number.POSITIVE_INFINITY;
const REFRESH_MS: Millis = 10_000;
/** Lengthens the default interval where there are many addresses, to limit broadcasts. */
const REFRESH_PER_ADDRESS_MS: Millis = 200;
const DEFENCE_MS: Millis = 2_000;
/** The time that a DC gets to stop an address that is active twice. */
const DECISION_MS: Millis = 1_000;

/**
 * Decides on every announcement except that of a start.
 *
 * 1. A node without the right announces nothing. Requests wait until the right returns.
 * 2. After a join, a pause or a regained right, another node may hold the address. Announcements then wait for the
 *    DC's order, or until the DC has had time to stop one copy.
 * 3. Addresses are announced periodically.
 * 4. A foreign claim starts rounds at a fixed pace, however many claims arrive. Each round probes, and with quorum
 *    announces. The first is delayed, because the claimant may be the successor of a node that has not yet noticed
 *    its isolation. A claim that outlasts a round is reported. One more announcement follows its end.
 */
export class AddressAnnouncer {
  #facts: AnnouncerFacts = {
    right: "none",
    advertIntervalMs: 0,
    resources: [],
    active: [],
    quick: new Set(),
  };
  #wanted: "burst" | "once" | undefined;
  #quietUntil: Instant = 0;
  /** The next periodic announcement for each interval in use. */
  #refreshes = new Map<Millis, Instant>();
  /** The intervals of the managed addresses that have a single holder; 0 turns the refresh off. */
  #intervals = new Map<string, Millis>();
  readonly #conflicts = new Map<string, Conflict>();
  #next = NEVER;

  nextDeadline(): Instant | undefined {
    return this.#next === NEVER ? undefined : this.#next;
  }

  /** `order`: the cluster has settled. `link`: a carrier has returned. `join`: a node has joined. */
  request(now: Instant, cause: "order" | "link" | "join"): void {
    this.#wanted = cause === "join" ? (this.#wanted ?? "once") : "burst";
    if (cause === "order") this.#quietUntil = now;
    else if (cause === "join" || this.#facts.right !== "quorum") this.#postpone(now);
    this.#next = Math.min(this.#next, now);
  }

  claimed(now: Instant, claim: AddressClaim): void {
    if (!this.#intervals.has(claim.resource)) return;
    const fresh = { dueAt: now + this.#detectionMs(), rounds: 0, isReported: false };
    const conflict = this.#conflicts.get(claim.resource) ?? fresh;
    this.#conflicts.set(claim.resource, { ...conflict, claim, isRepeated: true });
    this.#next = Math.min(this.#next, conflict.dueAt);
  }

  /** Takes in the current facts, and returns the inputs for the LRM that are due. */
  look(now: Instant, facts: AnnouncerFacts): Output[] {
    const before = this.#facts;
    const { right, resources, active } = facts;
    const isSame =
      right === before.right && resources === before.resources && active === before.active;
    if (isSame && now < this.#next) return [];
    this.#facts = facts;
    if (resources !== before.resources) this.#configure(now);
    const wasPaused = now - this.#next > this.#detectionMs();
    if (wasPaused || (right !== before.right && this.#quietUntil !== now)) this.#postpone(now);
    if (active.length === 0) this.#wanted = undefined;
    const hasRight = (right === "quorum" || right === "alone") && active.length > 0;
    const isOpen = hasRight && now >= this.#quietUntil;
    const outputs = [...this.#defend(now, isOpen), ...(isOpen ? this.#announceDue(now) : [])];
    if (right === "none" && before.right !== "none")
      outputs.push(
        ...announce(
          "cancel",
          active.filter((id) => !facts.quick.has(id)),
        ),
      );
    const dueAt = this.#wanted === undefined ? Math.min(...this.#refreshes.values()) : now;
    const rounds = [...this.#conflicts.values()].map((conflict) => conflict.dueAt);
    this.#next = Math.min(hasRight ? Math.max(dueAt, this.#quietUntil) : NEVER, ...rounds);
    return outputs;
  }

  /** The time within which a node notices that it has lost or regained its peers. */
  #detectionMs(): Millis {
    return Math.max(500, 3 * this.#facts.advertIntervalMs);
  }

  #postpone(now: Instant): void {
    this.#quietUntil = now + this.#detectionMs() + DECISION_MS;
  }

  #configure(now: Instant): void {
    const exclusive = this.#facts.resources.filter((each) => each.isDefended && each.isManaged);
    const usualMs = Math.max(REFRESH_MS, REFRESH_PER_ADDRESS_MS * exclusive.length);
    this.#intervals = new Map(exclusive.map(({ id, announceMs }) => [id, announceMs ?? usualMs]));
    const intervals = [...this.#intervals.values()].filter((ms) => ms > 0);
    this.#refreshes = new Map(intervals.map((ms) => [ms, this.#refreshes.get(ms) ?? now + ms]));
  }

  #announceDue(now: Instant): Output[] {
    const wanted = this.#wanted;
    this.#wanted = undefined;
    const due = [...this.#refreshes].filter(([, at]) => at <= now).map(([ms]) => ms);
    for (const ms of due) this.#refreshes.set(ms, now + ms);
    if (wanted !== undefined)
      return [{ kind: "announce", ...(wanted === "once" && { mode: wanted }) }];
    if (due.length === 0) return [];
    const isDue = (id: string): boolean =>
      due.includes(this.#intervals.get(id) ?? 0) && !this.#conflicts.has(id);
    return announce("once", this.#facts.active.filter(isDue));
  }

  #defend(now: Instant, isOpen: boolean): Output[] {
    const { active, right } = this.#facts;
    const outputs: Output[] = [];
    const rounds: string[] = [];
    for (const [id, conflict] of this.#conflicts) {
      const isHeld = this.#intervals.has(id) && active.includes(id);
      if (isHeld && now < conflict.dueAt) continue;
      const lasts = isHeld && conflict.isRepeated;
      const isReported = lasts && conflict.rounds > 0;
      if (isReported !== conflict.isReported) outputs.push(...report(conflict.claim, isReported));
      if (lasts) {
        rounds.push(id);
        const next = { dueAt: now + DEFENCE_MS, rounds: conflict.rounds + 1, isRepeated: false };
        this.#conflicts.set(id, { ...conflict, ...next, isReported });
      } else {
        this.#conflicts.delete(id);
        if (isHeld) this.#wanted ??= "once";
      }
    }
    return [...outputs, ...announce(isOpen && right === "quorum" ? "once" : "probe", rounds)];
  }
}

function announce(mode: AnnounceMode, resources: readonly string[]): Output[] {
  return resources.length === 0 ? [] : [{ kind: "announce", mode, resources }];
}

function report(claim: AddressClaim, lasts: boolean): Output[] {
  const { resource, address, mac } = claim;
  const value = lasts ? `${address} ${mac}` : undefined;
  return [
    { kind: "set-attribute", name: addressConflictName(resource), value },
    lasts
      ? note(
          "warn",
          "address-conflict",
          `${resource}: another host (${mac}) answers for ${address}; remove the address from that host`,
          { ...claim },
        )
      : note(
          "info",
          "address-conflict-over",
          `${resource}: the conflict over ${address} has ended`,
          { ...claim },
        ),
  ];
}
