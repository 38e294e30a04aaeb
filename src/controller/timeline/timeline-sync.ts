import { isFields } from "../../core/json-fields.ts";
import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { readEntries } from "../../model/reports/timeline-reader.ts";
import type { ArrivedEntry, Timeline } from "./timeline.ts";

/** Entries are batched for this time, which keeps them out of the urgent phase of a takeover. */
const FLUSH_MS: Millis = 500;

/** The time for a joining node to report its newest entries. Earlier releases never do. */
const REPORT_MS: Millis = 2 * FLUSH_MS;

/** Entries in one message. */
const BATCH = 200;

/** The most node incarnations whose progress is tracked. */
const READERS = 256;

/** Entries to send to another node. */
export interface TimelineBatch {
  readonly to: string;
  readonly entries: readonly TimelineEntry[];
  /** The number of this node's newest entry, by origin. The receiver answers with the missing entries. */
  readonly known?: Readonly<Record<string, number>>;
}

/** The replication progress of another node. */
interface Reader {
  /** The node has every entry up to this arrival number. */
  readonly told: number;
  /** The node's newest entry, by origin. Absent until it reports; earlier releases never do. */
  readonly has?: Map<string, number>;
  /** The deadline for the report of a node that has just joined. */
  readonly reportBy?: Instant;
}

/**
 * Replicates the timeline to every node, so that it survives the loss of the DC and of any disk.
 *
 * 1. The DC sends new entries to the members. A member sends the DC the entries that it recorded as the DC of
 *    another partition.
 * 2. After every view change, a member reports its newest entry of each origin. The DC answers with the missing
 *    entries. If the DC lacks entries itself, it adds its own report, which the member answers in the same way.
 *    Entries that only one disk has kept thus reach all nodes. The entries of an origin are sent in order, so
 *    having the newest means having all. Entries sent to a node that was then lost may not have arrived, so it
 *    reports again when it rejoins.
 * 3. If two nodes record the same event, one entry remains: a node that is not the DC drops its drafts.
 * 4. Confirmed entries are written to disk (`takeCertain`).
 */
export class TimelineSync {
  readonly #self: string;
  readonly #timeline: Timeline;
  readonly #timers = new Timers<"flush">();
  readonly #readers = new Map<string, Reader>();
  /** Nodes with entries that this node lacks. */
  readonly #asked = new Set<string>();
  /** Entries up to this one came from the disk and are not new. */
  readonly #begun: number;
  #seen: number;
  #certain: number;
  #kept: number;
  #greets = false;

  constructor(self: string, timeline: Timeline) {
    this.#self = self;
    this.#timeline = timeline;
    this.#begun = timeline.arrivals;
    this.#seen = this.#begun;
    this.#certain = this.#begun;
    this.#kept = this.#begun;
  }

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  /** To be called after anything that may have added entries. */
  observe(now: Instant): void {
    if (this.#timeline.arrivals === this.#seen) return;
    this.#seen = this.#timeline.arrivals;
    this.#arm(now);
  }

  /** The view has changed: new members may lack entries, and so may this node. `members`: as for `tick`. */
  viewChanged(now: Instant, members: ReadonlyMap<string, number>): void {
    const targets = [...members].map(([name, incarnation]) => targetOf(name, incarnation));
    for (const target of this.#readers.keys()) {
      if (!targets.includes(target)) this.#readers.delete(target);
    }
    for (const target of targets) {
      if (this.#readers.has(target)) continue;
      this.#remember(target, { told: this.#begun, reportBy: now + REPORT_MS });
    }
    this.#greets = true;
    this.#arm(now);
  }

  /** Sends pending entries with the next tick. */
  hurry(now: Instant): void {
    this.#timers.set("flush", now);
  }

  /** Merges a batch from another node. */
  heard(now: Instant, from: string, incarnation: number, told: unknown): void {
    if (!isFields(told)) return;
    const entries = readEntries(told["entries"]);
    this.#timeline.merge(entries);
    const target = targetOf(from, incarnation);
    const has = readKnown(told["known"]);
    if (has !== undefined) {
      const own = this.#timeline.newest();
      if ([...has].some(([origin, number]) => number > (own.get(origin) ?? 0))) {
        this.#asked.add(target);
      }
      this.#remember(target, { told: 0, has });
      this.#arm(now);
    }
    const reader = this.#readers.get(target);
    if (reader?.has !== undefined) advance(reader.has, entries);
  }

  /** Returns the batches that are due. `members` maps names to incarnations and includes this node. */
  tick(
    now: Instant,
    coordinator: string | undefined,
    members: ReadonlyMap<string, number>,
  ): TimelineBatch[] {
    if (this.#timers.takeExpired(now).length === 0) return [];
    if (coordinator === undefined) {
      this.#arm(now);
      return [];
    }
    const tells = coordinator === this.#self;
    this.#settle(coordinator);
    const targets = tells ? [...members.keys()].sort() : [coordinator];
    const batches = targets
      .filter((to) => to !== this.#self)
      .map((to) => {
        const target = targetOf(to, members.get(to) ?? 0);
        const asks = tells ? this.#asked.has(target) : this.#greets;
        const known = asks ? { known: Object.fromEntries(this.#timeline.newest()) } : {};
        return { to, entries: this.#news(now, target, tells), ...known };
      });
    this.#asked.clear();
    this.#greets = false;
    return batches.filter(({ entries, known }) => entries.length > 0 || known !== undefined);
  }

  /** Called at exit. The DC confirms its drafts; any other node drops them, since the DC records the same events. */
  end(coordinator: string | undefined): void {
    this.#settle(coordinator);
  }

  /** Returns the entries that were confirmed since the last call. */
  takeCertain(): TimelineEntry[] {
    if (this.#kept === this.#certain) return [];
    const news = this.#timeline.after(this.#kept);
    this.#kept = this.#certain;
    return news.filter(({ arrival }) => arrival <= this.#certain).map(({ entry }) => entry);
  }

  #settle(coordinator: string | undefined): void {
    if (coordinator === this.#self) this.#timeline.confirmDrafts();
    else this.#timeline.dropDrafts(coordinator);
    this.#certain = this.#timeline.arrivals;
  }

  #arm(now: Instant): void {
    if (!this.#timers.isSet("flush")) this.#timers.set("flush", now + FLUSH_MS);
  }

  #news(now: Instant, target: string, tells: boolean): TimelineEntry[] {
    const reader: Reader = this.#readers.get(target) ?? { told: this.#begun };
    const { told, has, reportBy = now } = reader;
    if (tells && now < reportBy) {
      this.#arm(now);
      return [];
    }
    const news = this.#timeline.after(told).filter(({ entry }) => entry.origin !== target);
    const { arrivals } = this.#timeline;
    if (has === undefined) {
      this.#remember(target, { told: arrivals });
      const meant = news.filter((each) => tells || this.#timeline.isOwn(each));
      return meant.slice(-BATCH).map(({ entry }) => entry);
    }
    const missing = missingIn(has, news);
    const entries = missing.slice(0, BATCH);
    advance(has, entries);
    const isAll = entries.length === missing.length;
    this.#remember(target, { told: isAll ? arrivals : told, has });
    if (!isAll) this.#arm(now);
    return entries;
  }

  #remember(target: string, reader: Reader): void {
    this.#readers.delete(target);
    this.#readers.set(target, reader);
    for (const oldest of this.#readers.keys()) {
      if (this.#readers.size <= READERS) break;
      this.#readers.delete(oldest);
    }
  }
}

function targetOf(name: string, incarnation: number): string {
  return `${name}/${incarnation}`;
}

/** The entries of each origin in the order of their numbers. */
function missingIn(
  has: ReadonlyMap<string, number>,
  news: readonly ArrivedEntry[],
): TimelineEntry[] {
  return news
    .map(({ entry }) => entry)
    .filter(({ origin = "", number = 0 }) => number > (has.get(origin) ?? 0))
    .sort((a, b) => (a.number ?? 0) - (b.number ?? 0));
}

function advance(has: Map<string, number>, entries: readonly TimelineEntry[]): void {
  for (const { origin = "", number = 0 } of entries) {
    has.set(origin, Math.max(number, has.get(origin) ?? 0));
  }
}

function readKnown(value: unknown): Map<string, number> | undefined {
  if (!isFields(value)) return undefined;
  const known = Object.entries(value).filter(([, number]) => Number.isSafeInteger(number));
  return new Map(known as [string, number][]);
}
