import type { Instant } from "./units.ts";

/** The first of these times; undefined if there is none. */
export function earliest(times: Iterable<Instant | undefined>): Instant | undefined {
  let first: Instant | undefined;
  for (const at of times) if (at !== undefined && (first === undefined || at < first)) first = at;
  return first;
}

/** A table of named timers. The driver keeps one real timer for `next()`. */
export class Timers<Name extends string = string> {
  readonly #deadlines = new Map<Name, Instant>();
  /** Cached, because the driver asks every table after every step. */
  #next: Instant | undefined;
  #hasChanged = false;
  /** Called on the first change after a call of `next()`. */
  onChange: (() => void) | undefined;

  /** Arms the timer, replacing an earlier deadline of the same name. */
  set(name: Name, at: Instant): void {
    this.#deadlines.set(name, at);
    this.#change();
  }

  clear(name: Name): void {
    if (this.#deadlines.delete(name)) this.#change();
  }

  #change(): void {
    if (!this.#hasChanged) this.onChange?.();
    this.#hasChanged = true;
  }

  deadline(name: Name): Instant | undefined {
    return this.#deadlines.get(name);
  }

  isSet(name: Name): boolean {
    return this.#deadlines.has(name);
  }

  /** The earliest deadline, or undefined if none is armed. */
  next(): Instant | undefined {
    if (!this.#hasChanged) return this.#next;
    this.#hasChanged = false;
    this.#next = earliest(this.#deadlines.values());
    return this.#next;
  }

  /** Removes and returns the timers due at `now`, earliest first, ties by name. */
  takeExpired(now: Instant): Name[] {
    const next = this.next();
    if (next === undefined || next > now) return [];
    const due = [...this.#deadlines].filter(([, at]) => at <= now);
    due.sort(([nameA, a], [nameB, b]) => a - b || (nameA < nameB ? -1 : 1));
    for (const [name] of due) this.clear(name);
    return due.map(([name]) => name);
  }
}
