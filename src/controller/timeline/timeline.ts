import type { WallTime } from "../../core/units.ts";
import type { IncidentState } from "../../health/outage-watch.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { isHandled, onsetOf, resourceOf } from "../../model/reports/incident-times.ts";
import type { RecordedOutage, TimelineFact, Undone } from "../../model/reports/timeline-fact.ts";
import { retain, TIMELINE_KEPT } from "../../model/reports/timeline-retention.ts";
import { timelineWords } from "../../model/text/timeline-words.ts";
import { OpenIncidents } from "./open-incidents.ts";

/** Excess entries are dropped in batches of this size. */
const SLACK = 400;

/** The most unresolved items that one entry lists. */
const UNDONE_SHOWN = 5;

type Where = Pick<TimelineEntry, "node" | "resource" | "operation" | "downSince" | "drill">;

/** An entry without its message and number. */
type NewEntry = Omit<TimelineEntry, "message" | "fact"> & { readonly fact: TimelineFact };

/** An entry with its place in the order of arrival here. */
export interface ArrivedEntry {
  readonly arrival: number;
  readonly entry: TimelineEntry;
  /** No other node records it, so it is never a draft. */
  readonly isWitnessed?: boolean;
  /** The draft is kept if the named node becomes the next DC. */
  readonly unseenBy?: string;
}

/**
 * The cluster's events in order, for later analysis. An incident opens with a fault and ends when the cluster has
 * settled; its entries share an id.
 *
 * Every member observes the loss of a peer, so such entries are drafts (`seen`), and only the DC's remain. Other
 * entries are confirmed at once, because the DC records them and alerts may report them. This also confirms the
 * drafts that precede them.
 */
export class Timeline {
  readonly #origin: string;
  /** In the order of arrival. */
  #entries: ArrivedEntry[] = [];
  /** Entries that came from other nodes. */
  readonly #known = new Set<string>();
  /** Older entries were dropped, and are not accepted again. */
  #from: WallTime = Number.NEGATIVE_INFINITY;
  #confirmed = 0;
  #arrivals = 0;
  #incident: string | undefined;
  #openedAt: WallTime = 0;
  /** The resource whose failure began the open incident, and whether that resumed an earlier one. */
  #cause: { readonly resource: string; readonly isRepeated: boolean } | undefined;
  /** The unresolved incident of each flapping resource. Its further failures resume it. */
  readonly #flapping = new Map<string, string>();
  #open: OpenIncidents;
  readonly #newest = new Map<string, number>();
  /** Whether the end of an incident, under this or an earlier DC, may still have to be reported. */
  #mayBeUnsolved = false;
  #incidents = 0;
  /** This node is in a partition without quorum. */
  lacksQuorum = false;

  /** `origin` identifies the entries of this daemon: node and incarnation. */
  constructor(origin: string) {
    this.#origin = origin;
    this.#open = new OpenIncidents(origin);
  }

  /** Opens an incident, or adds a fault to the open one. */
  fault(at: WallTime, fact: TimelineFact, where: Where = {}): TimelineEntry {
    const incident = this.#incidentAt(onsetOf({ at, fact }), resourceOf(where));
    const repeated = this.#cause?.isRepeated === true && { isRepeated: true as const };
    return this.#certain({ at, incident, phase: "fault", fact, ...where, ...repeated });
  }

  /** Opens an incident for outages that began at `since`, or adds them to the open one. */
  outage(
    at: WallTime,
    since: WallTime,
    left: readonly Undone[],
    outages: readonly RecordedOutage[],
  ): TimelineEntry {
    const before = this.#incident;
    const incident = this.#incidentAt(since);
    const when =
      incident === before
        ? ({ at, phase: "detection" } as const)
        : ({ at: since, phase: "fault" } as const);
    return this.#certain({
      ...when,
      incident,
      fact: { code: "OUTAGE", ...firstOf(left) },
      outages,
    });
  }

  state(): IncidentState {
    return {
      isRecovering: this.#incident !== undefined,
      hasUnresolved: this.#open.list(false).length > 0,
      outages: this.#open.outages(),
    };
  }

  /** Whether the open incident had begun by that time. */
  wasOpenAt(at: WallTime): boolean {
    return this.#incident !== undefined && this.#openedAt <= at;
  }

  /** Records a step of the open incident, or a plain change if none is open. */
  step(
    at: WallTime,
    phase: "detection" | "decision" | "fencing" | "recovery",
    fact: TimelineFact,
    where: Where = {},
  ): TimelineEntry {
    return this.#incident === undefined
      ? this.#certain({ at, phase: "change", fact, ...where })
      : this.#certain({ at, incident: this.#incident, phase, fact, ...where });
  }

  note(at: WallTime, fact: TimelineFact, where: Where = {}): TimelineEntry {
    return this.#certain({ at, phase: "note", fact, ...where });
  }

  /** Records a draft of an event that every member observes: the loss or departure of a node. */
  seen(
    at: WallTime,
    phase: "fault" | "detection" | "note",
    fact: TimelineFact,
    where: Where,
  ): TimelineEntry {
    if (phase === "note") return this.#record({ at, phase, fact, ...where });
    return this.#record({ at, incident: this.#incidentAt(at), phase, fact, ...where });
  }

  /** Records a note that no other node can observe. It is kept even if this node is not the DC. */
  witnessed(at: WallTime, fact: TimelineFact, where: Where): TimelineEntry {
    const entry = this.#record({ at, phase: "note", fact, ...where });
    const last = this.#entries.pop()!;
    this.#entries.push({ ...last, isWitnessed: true });
    return entry;
  }

  /** Records a node's absence. That node would lack the entry if it returned as DC before the draft is confirmed. */
  seenOnBehalf(at: WallTime, fact: TimelineFact, node: string): TimelineEntry {
    const entry = this.#record({ at, phase: "note", fact, node });
    const last = this.#entries.pop()!;
    this.#entries.push({ ...last, unseenBy: node });
    return entry;
  }

  /** The cluster has settled: the recovery is over, even if something is left undone. */
  stable(
    at: WallTime,
    left: readonly Undone[] = [],
    outages: readonly RecordedOutage[] = [],
  ): TimelineEntry[] {
    const incident = this.#incident;
    const flapping = left.flatMap((each) =>
      each.code === "PROBLEM" && each.problem === "FLAPPING" ? each.resource : [],
    );
    for (const id of this.#flapping.keys()) if (!flapping.includes(id)) this.#flapping.delete(id);
    if (incident === undefined) return this.#solved(at, left);
    const { resource = "", isRepeated = false } = this.#cause ?? {};
    const isFlapping = flapping.includes(resource);
    if (isFlapping) this.#flapping.set(resource, incident);
    const tookMs = at - this.#openedAt;
    const entry = this.#certain({
      ...{ at, incident, phase: "stable" },
      ...(left.length === 0
        ? { fact: { code: "SETTLED", tookMs } }
        : { fact: { code: "INCOMPLETE", tookMs, ...firstOf(left) }, left: true }),
      ...(outages.length > 0 ? { outages } : isRepeated && isFlapping && { isRepeated }),
    });
    this.#incident = undefined;
    return [entry, ...this.#solved(at, left)];
  }

  /** Once nothing is left undone, ends the incidents that this or an earlier DC could not resolve. */
  #solved(at: WallTime, left: readonly Undone[]): TimelineEntry[] {
    if (!this.#mayBeUnsolved || left.length > 0) return [];
    const unsolved = this.#unsolved();
    this.#mayBeUnsolved = this.lacksQuorum;
    return unsolved.map((ends) =>
      this.#certain({ at, phase: "note", fact: { code: "SOLVED" }, ends }),
    );
  }

  /** The unresolved incidents except the current one. Without quorum, this node can judge only its own. */
  #unsolved(): string[] {
    return this.#open.list(this.lacksQuorum).filter((incident) => incident !== this.#incident);
  }

  /** Whether the current incident or an unresolved one records a failure of this service. */
  tellsOf(service: string): boolean {
    const unsolved = this.#unsolved();
    return this.#entries.some(({ entry: { fact, incident = "" } }) => {
      const isOfIt = fact?.code === "SERVICE_FAILED" && fact.service === service;
      return isOfIt && (incident === this.#incident || unsolved.includes(incident));
    });
  }

  /** A node's own record of its departure, if it has arrived here. */
  leaveOf(node: string, incarnation: number): TimelineEntry | undefined {
    const origin = `${node}/${incarnation}`;
    const isIt = ({ entry }: ArrivedEntry) =>
      entry.origin === origin && entry.fact?.code === "NODE_LEFT" && entry.fact.node === node;
    return this.#entries.findLast(isIt)?.entry;
  }

  /** The last entries, oldest first by their clocks. */
  last(limit: number): TimelineEntry[] {
    return this.#all()
      .sort((a, b) => a.at - b.at)
      .slice(-limit);
  }

  /** The number of the newest entry; grows with every one. */
  get arrivals(): number {
    return this.#arrivals;
  }

  /** Confirmed entries that arrived after the given one, oldest first. */
  after(arrival: number): ArrivedEntry[] {
    return this.#since(arrival).filter(
      (each) => each.arrival <= this.#confirmed || !this.isOwn(each),
    );
  }

  /** The number of the newest confirmed entry of each origin. */
  newest(): ReadonlyMap<string, number> {
    return this.#newest;
  }

  isOwn({ entry }: ArrivedEntry): boolean {
    return entry.origin === this.#origin;
  }

  /** Confirms the drafts, because this node is the DC. */
  confirmDrafts(): void {
    for (const each of this.#since(this.#confirmed)) this.#count(each);
    this.#confirmed = this.#arrivals;
  }

  /** Drops this node's drafts in favour of the DC's entries. */
  dropDrafts(coordinator: string | undefined): void {
    const news = this.#since(this.#confirmed);
    const isOnlyRecord = ({ unseenBy, entry }: ArrivedEntry): boolean =>
      unseenBy !== undefined &&
      unseenBy === (coordinator ?? unseenBy) &&
      !news.some((other) => !this.isOwn(other) && other.entry.message === entry.message);
    const kept = news.filter((each) => !this.isOwn(each) || each.isWitnessed || isOnlyRecord(each));
    if (kept.length < news.length) {
      this.#entries.splice(-news.length, news.length, ...kept);
      const dropped = news.filter((each) => !kept.includes(each));
      if (dropped.some(({ entry }) => isHandled(entry) || entry.ends !== undefined)) {
        this.#open = new OpenIncidents(this.#origin, this.#all());
      }
    }
    this.confirmDrafts();
    this.#incident = undefined;
  }

  /** Whether an incident may have ended without being reported; see `stable`. */
  get mayBeUnsolved(): boolean {
    return this.#mayBeUnsolved;
  }

  /** Adds entries of another node; those that are known already are skipped. */
  merge(entries: readonly TimelineEntry[]): void {
    for (const entry of entries) {
      const key = keyOf(entry);
      if (key === undefined || entry.origin === this.#origin || this.#known.has(key)) continue;
      if (entry.at < this.#from) continue;
      this.#known.add(key);
      this.#keep(entry);
    }
  }

  /** Returns the incident for a fault. A resumed one takes no other faults, which must be reported. */
  #incidentAt(at: WallTime, resource?: string): string {
    const isUnrelated = this.#cause?.isRepeated === true && this.#cause.resource !== resource;
    if (this.#incident !== undefined && !isUnrelated) return this.#incident;
    const earlier = this.#flapping.get(resource ?? "");
    const isRepeated = earlier !== undefined && this.#open.list(false).includes(earlier);
    this.#cause = resource === undefined ? undefined : { resource, isRepeated };
    this.#openedAt = at;
    this.#incident = isRepeated ? earlier : this.#newId(at);
    return this.#incident;
  }

  #newId(at: WallTime): string {
    this.#incidents += 1;
    const [node] = this.#origin.split("/");
    return `${new Date(at).toISOString().slice(0, 19)}Z-${node}-${this.#incidents}`;
  }

  #certain(entry: NewEntry): TimelineEntry {
    const recorded = this.#record(entry);
    this.confirmDrafts();
    return recorded;
  }

  #record(entry: NewEntry): TimelineEntry {
    const message = timelineWords(entry.fact);
    const recorded = {
      ...{ ...entry, message, origin: this.#origin, number: this.#arrivals + 1 },
      ...(this.lacksQuorum && { lacksQuorum: true as const }),
    };
    this.#keep(recorded);
    return recorded;
  }

  #keep(entry: TimelineEntry): void {
    this.#arrivals += 1;
    this.#mayBeUnsolved ||= isHandled(entry);
    const arrived = { arrival: this.#arrivals, entry };
    this.#entries.push(arrived);
    this.#open.add(entry);
    if (!this.isOwn(arrived)) this.#count(arrived);
    if (this.#entries.length > TIMELINE_KEPT + SLACK) this.#dropExcess();
  }

  /** Accounts for a confirmed entry. */
  #count({ entry: { origin = "", number = 0 } }: ArrivedEntry): void {
    this.#newest.set(origin, Math.max(number, this.#newest.get(origin) ?? 0));
  }

  #all(): TimelineEntry[] {
    return this.#entries.map(({ entry }) => entry);
  }

  #since(arrival: number): ArrivedEntry[] {
    let begin = this.#entries.length;
    while (begin > 0 && this.#entries[begin - 1]!.arrival > arrival) begin -= 1;
    return this.#entries.slice(begin);
  }

  #dropExcess(): void {
    const kept = retain(this.#all(), TIMELINE_KEPT);
    const [oldest] = kept.keys();
    this.#from = oldest?.at ?? this.#from;
    this.#entries = this.#entries.flatMap((each) => {
      const entry = kept.get(each.entry);
      if (entry === undefined) this.#known.delete(keyOf(each.entry) ?? "");
      return entry === undefined ? [] : { ...each, entry };
    });
    this.#open = new OpenIncidents(this.#origin, this.#all());
    this.#newest.clear();
    for (const each of this.after(0)) this.#count(each);
  }
}

function keyOf(entry: TimelineEntry): string | undefined {
  return entry.origin === undefined ? undefined : `${entry.origin}#${entry.number ?? 0}`;
}

function firstOf(left: readonly Undone[]): { left: readonly Undone[]; more: number } {
  return { left: left.slice(0, UNDONE_SHOWN), more: Math.max(0, left.length - UNDONE_SHOWN) };
}
