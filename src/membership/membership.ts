import type { Machine } from "../core/machine.ts";
import { earliest, Timers } from "../core/timers.ts";
import type { Instant, Millis } from "../core/units.ts";
import { excludesNodes, type PeerEvent } from "../model/cluster/peer.ts";
import type { QuorumSettings } from "../model/definition/definition.ts";
import { heardElsewhere } from "./heard-elsewhere.ts";
import { Hub } from "./hub.ts";
import { type HeardPeer, LinkMatrix } from "./link-matrix.ts";
import type { MembershipInput, MembershipOptions, MembershipOutput } from "./membership-io.ts";
import { contactWith, type PeerContact } from "./peer-contact.ts";
import {
  judgeQuorum,
  type QuorumQuestion,
  type QuorumVerdict,
  type TieBreakVerdict,
} from "./quorum.ts";
import { Seats, type Settling } from "./seats.ts";
import { type LostNode, peersNotIn, type View, type ViewPeer } from "./view.ts";
import {
  areTogether,
  type Exclusions,
  formatViewId,
  parseViewId,
  type ViewDecision,
} from "./view-id.ts";
import { viewNotes } from "./view-notes.ts";

/** The waits after a boot depend on the present members, and so cannot rank other sets of nodes. */
const NO_WAITS: Partial<QuorumQuestion> = { seenAll: true, awaited: undefined };

type Departure = Pick<LostNode, "reason" | "lastHeard">;

/**
 * Turns peer events into a view: its members, whether it has quorum, and why.
 *
 * 1. A member is a defined node that has contact with this node in both directions. Loss of contact ends the
 *    membership at once. A join waits `formDelayMs`, so that nodes that start together join together. A new
 *    incarnation is a leave followed by a join.
 * 2. While all links work, all nodes form the same view. If A and B lose contact while both hear C, one must
 *    be excluded, and only a node that hears both can choose. The *hub* decides for its neighbours. It is the
 *    member of a quorate view, or else the node, that hears the most nodes; ties go to the current hub, then to
 *    the lower name.
 * 3. The hub excludes the cheapest set that covers all broken pairs, and divides the excluded nodes by the
 *    same rule (`view-formation.ts`). It publishes the decision in its view id, which followers relay for at
 *    most two hops. Every node acts on the decision that it advertises, and drops any peer whose decision
 *    excludes it. So members agree as soon as the decisions have arrived, whatever they are.
 * 4. There is no hub while no pair is about to count as broken and no decision excludes a node. Otherwise
 *    every loss would make all nodes advertise one hub after another.
 * 5. Views settle. A pair counts as broken only after a grace time, and stays so after its repair for a time
 *    that doubles with each break (`link-matrix.ts`). A newcomer never displaces a member (`seats.ts`).
 * 6. Safety does not depend on views: an election always needs a quorum of votes.
 */
export class Membership implements Machine<MembershipInput, MembershipOutput> {
  readonly #self: string;
  readonly #formDelayMs: Millis;
  readonly #matrix: LinkMatrix;
  readonly #seats: Seats;
  readonly #hub: Hub;
  readonly #timers = new Timers<"form">();
  readonly #heard = new Map<string, HeardPeer>();
  readonly #departures = new Map<string, Departure>();
  readonly #dismissed = new Map<string, "fenced" | "left" | "tie-break" | "operator">();
  #nodes: MembershipOptions["nodes"];
  #settings: QuorumSettings;
  #excused: ReadonlySet<string> = new Set();
  #awaited: QuorumQuestion["awaited"];
  #tieBreak: TieBreakVerdict = "unknown";
  #seenAll = false;
  #formed = 0;
  /** The time up to which peer events have been processed. */
  #knownAt: Instant = Number.NEGATIVE_INFINITY;
  /** A node that could be a member lacks a seat, so any advertisement may admit it. */
  #hasCandidates = false;
  #view: View | undefined;
  #advertised = "";
  #outputs: MembershipOutput[] = [];

  constructor(options: MembershipOptions) {
    this.#self = options.self;
    this.#nodes = options.nodes;
    this.#settings = options.quorum;
    this.#formDelayMs = options.formDelayMs;
    this.#matrix = new LinkMatrix(options.self, options.graceMs ?? 500);
    this.#seats = new Seats(options.self, options.graceMs ?? 500, options.inheritedSeats);
    this.#seats.define(options.nodes.map(({ name }) => name));
    this.#hub = new Hub({
      ...{ self: options.self, heard: this.#heard, matrix: this.#matrix, seats: this.#seats },
      nodes: () => this.#nodes,
      members: () => this.#view?.members ?? [options.self],
      ownShare: () => options.ownShare?.(),
      quorumOf: (names) => this.#quorumOf(names, NO_WAITS),
    });
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.#timers.next(), this.#matrix.nextDeadline(), this.#seats.nextDeadline()]);
  }

  /** The view in force; undefined before the first step. */
  get view(): View | undefined {
    return this.#view;
  }

  /** When the newly heard nodes become members; undefined if none is waiting. */
  get joinsAt(): Instant | undefined {
    return this.#timers.deadline("form");
  }

  /** The members whose daemons are restarting. */
  get reserved(): ReadonlySet<string> {
    return this.#seats.reserved;
  }

  /** The seats that this node holds, which its next daemon inherits. */
  get seats(): readonly string[] {
    return this.#seats.held;
  }

  get settling(): Settling | undefined {
    return this.#seats.settling;
  }

  /** The version of the definition that each living node says it runs. */
  definitionVersions(): ReadonlyMap<string, number> {
    return new Map([...this.#heard].map(([name, peer]) => [name, peer.advert.definitionVersion]));
  }

  /** The living nodes that say they run a definition later than this. */
  nodesBeyond(version: number): string[] {
    const names: string[] = [];
    this.#heard.forEach(({ advert }, name) => {
      if (advert.definitionVersion > version) names.push(name);
    });
    return names;
  }

  definitionVersionOf(node: string): number | undefined {
    return this.#heard.get(node)?.advert.definitionVersion;
  }

  /** The last advertisement of a live node. */
  said(now: Instant, node: string): Extract<PeerEvent, { kind: "peer-advert" }> | undefined {
    const heard = this.#heard.get(node);
    if (heard === undefined) return undefined;
    const { incarnation, advert, hears } = heard;
    return { kind: "peer-advert", node, incarnation, advert, hears: [...hears], at: now };
  }

  /** Explains why a live node is not a member; undefined if no node here hears it. */
  contactWith(now: Instant, name: string): PeerContact | undefined {
    const members = this.#view?.members ?? [];
    const around = { now, self: this.#self, heard: this.#heard, matrix: this.#matrix, members };
    return contactWith(name, around);
  }

  step(now: Instant, input: MembershipInput): readonly MembershipOutput[] {
    this.#outputs = [];
    if (this.#isRepeated(input)) return this.#outputs;
    this.#knownAt = Math.max(this.#knownAt, knownAt(now, input));
    const isDue = (this.#seats.nextDeadline() ?? Number.POSITIVE_INFINITY) <= this.#knownAt;
    const isCalm =
      this.#timers.takeExpired(this.#knownAt).length === 0 && !isDue && this.#hub.isUndisputed;
    const isMinor = isCalm && !this.#hasCandidates && this.#isMinor(input);
    const isAboutOutsider = this.#isAboutOutsider(input);
    this.#take(now, input);
    this.#matrix.update(this.#knownAt, this.#heard);
    const canWait = isMinor || (isCalm && isAboutOutsider && this.#timers.isSet("form"));
    if (!canWait || this.#matrix.needsHub || !this.#areStillHeard()) this.#form();
    return this.#outputs;
  }

  /** Each view is answered with the excused voters. Forming a view for an unchanged answer could go on for ever. */
  #isRepeated(input: MembershipInput): boolean {
    if (input.kind !== "excused" || this.#view === undefined) return false;
    const known = [[...this.#excused], this.#awaited];
    return JSON.stringify([input.nodes, input.awaited]) === JSON.stringify(known);
  }

  /** Whether the input cannot change the membership. Most reports of a single loss are of this kind. */
  #isMinor(input: MembershipInput): boolean {
    if (input.kind !== "peer" || input.event.kind !== "peer-advert") return input.kind === "tick";
    const { node, incarnation, advert, hears } = input.event;
    const known = this.#heard.get(node);
    const { members, elsewhere } = this.#view!;
    return (
      known?.incarnation === incarnation &&
      known.advert.viewId === advert.viewId &&
      (known.advert.seats === advert.seats || (this.#seats.isHolder && members.includes(node))) &&
      (this.#seenAll || known.advert.quorate === advert.quorate) &&
      known.hears.has(this.#self) === hears.includes(this.#self) &&
      hears.every(
        (name) => known.hears.has(name) || members.includes(name) || elsewhere.includes(name),
      )
    );
  }

  /** Whether the input concerns a node that has no effect until it joins, as is common at startup. */
  #isAboutOutsider(input: MembershipInput): boolean {
    if (input.kind !== "peer" || !("advert" in input.event)) return false;
    const { node, advert } = input.event;
    return (
      !this.#view?.members.includes(node) && !this.#dismissed.has(node) && !excludesNodes(advert)
    );
  }

  /** Whether some member still hears each of the view's `elsewhere` nodes. */
  #areStillHeard(): boolean {
    const { peers, elsewhere } = this.#view!;
    return elsewhere.every((name) =>
      peers.some((peer) => this.#heard.get(peer.name)?.hears.has(name)),
    );
  }

  #take(now: Instant, input: MembershipInput): void {
    switch (input.kind) {
      case "tick":
        return;
      case "peer":
        this.#onPeer(now, input.event);
        return;
      case "losses":
        for (const event of input.events) this.#onPeer(now, event);
        return;
      case "rules":
        this.#nodes = input.nodes;
        this.#settings = input.quorum;
        this.#seats.define(input.nodes.map(({ name }) => name));
        return;
      case "seats":
        this.#seats.support = input.support;
        return;
      case "reserved":
        this.#seats.reserved = new Set(input.nodes);
        return;
      case "tolerate":
        this.#matrix.toleratedMs = input.ms;
        return;
      case "excused":
        this.#excused = new Set(input.nodes);
        this.#awaited = input.awaited;
        return;
      case "dismissed":
        this.#dismissed.set(input.node, input.why ?? "fenced");
        return;
      case "tie-break":
        this.#tieBreak = input.verdict;
    }
  }

  #onPeer(now: Instant, event: PeerEvent): void {
    if (event.kind === "peer-down") {
      const known = this.#heard.get(event.node);
      if (known === undefined || known.incarnation !== event.incarnation) return;
      this.#heard.delete(event.node);
      const { reason, lastHeard } = event;
      this.#departures.set(event.node, { reason, lastHeard });
      if (reason === "left") this.#dismissed.set(event.node, "left");
      if (reason === "restarted") this.#reserve(event.node);
    } else if (event.kind === "peer-up" || event.kind === "peer-advert") {
      const { node: name, incarnation, advert } = event;
      if (name === this.#self) return;
      const known = this.#heard.get(name);
      const isSame = known?.incarnation === incarnation;
      if (known === undefined) this.#departures.delete(name);
      else if (!isSame) this.#departures.set(name, { reason: "restarted", lastHeard: event.at });
      // A dismissal ends when the node is seen again.
      if (!isSame) this.#dismissed.delete(name);
      const said = event.kind === "peer-advert" ? event : isSame ? known : undefined;
      const hears = new Set(said?.hears);
      const decision =
        known?.advert.viewId === advert.viewId ? known.decision : parseViewId(advert.viewId);
      this.#heard.set(name, { name, incarnation, advert, decision, hears });
      this.#seats.noteShare(name, advert.serves);
      if (!isSame || !hears.isSubsetOf(known.hears)) this.#seats.noteArrival(this.#knownAt);
      if (!isSame) this.#timers.set("form", now + this.#formDelayMs);
    }
  }

  /** Keeps the seat of a member that restarted unannounced, until the next `reserved` input. */
  #reserve(name: string): void {
    if (!this.#view?.members.includes(name)) return;
    this.#seats.reserved = new Set([...this.#seats.reserved, name]);
  }

  // --- Choosing the members.

  #form(): void {
    this.#seats.checkInherited(this.#knownAt, this.#heard.values());
    const mutual = this.#mutual();
    const { decision, exclusions } = this.#hub.decide(mutual);
    const before = new Map(this.#view?.peers.map((peer) => [peer.name, peer.incarnation]));
    const wanted = mutual.filter((peer) => areTogether(exclusions, peer.name, this.#self));
    const isMember = (peer: HeardPeer): boolean => before.get(peer.name) === peer.incarnation;
    // Only new members wait for the forming delay.
    const isForming = this.#timers.isSet("form");
    const willing = wanted.filter((peer) => this.#hasUs(peer) && (!isForming || isMember(peer)));
    const members = this.#seats.admit(willing, isMember);
    this.#hasCandidates = members.length < willing.length;
    const evicted = mutual.filter((peer) => !wanted.includes(peer)).map((peer) => peer.name);
    const names = this.#nodes.map((node) => node.name).filter((name) => name !== this.#self);
    this.#emitView(members, evicted, heardElsewhere(names, members, exclusions));
    this.#advertise(decision, exclusions);
  }

  /** Whether the decision that the peer follows puts it in one view with this node. */
  #hasUs(peer: HeardPeer): boolean {
    const { decision } = peer;
    return decision === undefined || areTogether(decision.excluded, peer.name, this.#self);
  }

  /** Nodes of the definition that we hear and that hear us, by name. */
  #mutual(): readonly HeardPeer[] {
    const defined = new Set(this.#nodes.map((node) => node.name));
    return [...this.#heard.values()]
      .filter((peer) => defined.has(peer.name) && peer.hears.has(this.#self))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  // --- Publishing the view.

  #emitView(
    members: readonly HeardPeer[],
    evicted: readonly string[],
    elsewhere: readonly string[],
  ): void {
    const before = this.#view;
    const peers = members.map(({ name, incarnation, advert }) => {
      return { name, incarnation, priority: advert.priority };
    });
    const names = [this.#self, ...peers.map((peer) => peer.name)].sort();
    const quorum = this.#judge(new Set(names), members);
    this.#seats.update(this.#knownAt, members, this.#heard.values(), (seats) =>
      seats.size === names.length ? quorum.quorate : this.#quorumOf(seats).quorate,
    );
    const { isWaiting } = this.#seats;
    const joined = peersNotIn(peers, before?.peers ?? []).map((peer) => peer.name);
    const gone = peersNotIn(before?.peers ?? [], peers);
    const lost = gone.map((peer) => this.#lostNode(peer));
    const changed =
      before === undefined ||
      joined.length > 0 ||
      lost.length > 0 ||
      before.isWaiting !== isWaiting ||
      JSON.stringify([before.quorum, before.evicted, before.elsewhere]) !==
        JSON.stringify([quorum, evicted, elsewhere]);
    if (!changed) return;
    if (before === undefined || joined.length > 0 || lost.length > 0) this.#formed += 1;
    const viewId = formatViewId(this.#formed, this.#self, []);
    const outside = { evicted, elsewhere, isWaiting };
    this.#view = { viewId, members: names, peers, joined, lost, ...outside, quorum };
    this.#outputs.push(...viewNotes(before, this.#view, this.#matrix.broken()));
    this.#outputs.push({ kind: "view", view: this.#view });
  }

  #lostNode(peer: ViewPeer): LostNode {
    const known = this.#departures.get(peer.name);
    this.#departures.delete(peer.name);
    const { reason, lastHeard } = known ?? { reason: "cut" as const, lastHeard: this.#knownAt };
    return { node: peer.name, incarnation: peer.incarnation, reason, lastHeard };
  }

  #judge(names: ReadonlySet<string>, members: readonly HeardPeer[]): QuorumVerdict {
    // Nodes that an operator confirmed to be off need not be waited for either.
    const confirmedOff = [...this.#dismissed]
      .filter(([, why]) => why === "operator")
      .map(([name]) => name);
    const awaited = this.#nodes.filter((n) => n.votes > 0 && !this.#excused.has(n.name));
    const all = awaited.every((n) => names.has(n.name) || confirmedOff.includes(n.name));
    // A partition that has quorum has waited already (votequorum: so does a joining node).
    this.#seenAll ||= all || members.some((peer) => peer.advert.quorate);
    return this.#quorumOf(names);
  }

  #quorumOf(names: ReadonlySet<string>, assumed: Partial<QuorumQuestion> = {}): QuorumVerdict {
    return judgeQuorum({
      settings: this.#settings,
      nodes: this.#nodes,
      members: names,
      seenAll: this.#seenAll,
      excused: this.#excused,
      awaited: this.#awaited,
      dismissed: new Set(this.#dismissed.keys()),
      tieBreak: this.#tieBreak,
      ...assumed,
    });
  }

  #advertise(decision: ViewDecision | undefined, exclusions: Exclusions): void {
    const view = this.#view;
    if (view === undefined) return;
    // Followers relay the decision to nodes that do not hear the hub.
    const { counter, former, hops } = decision ?? {
      counter: exclusions.length === 0 ? 0 : this.#formed,
      former: this.#self,
      hops: 0,
    };
    const viewId = formatViewId(counter, former, exclusions, hops);
    const seats = this.#seats.advertised();
    const text = `${viewId} ${view.quorum.quorate} ${seats}`;
    if (text === this.#advertised) return;
    this.#advertised = text;
    this.#outputs.push({ kind: "advertise", viewId, quorate: view.quorum.quorate, seats });
  }
}

/**
 * The membership's clock follows the events' timestamps, and follows ticks only while no event is queued.
 * Otherwise a busy node, which reads events late, would mistake a short cut for a long one, and admit
 * simultaneous arrivals one by one.
 */
function knownAt(now: Instant, input: MembershipInput): Instant {
  if (input.kind === "peer") return Math.min(now, input.event.at);
  if (input.kind === "losses") return Math.min(now, Math.max(...input.events.map(({ at }) => at)));
  return input.kind === "tick" ? (input.heardUntil ?? now) : Number.NEGATIVE_INFINITY;
}
