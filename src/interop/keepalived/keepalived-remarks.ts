import type { KeepalivedBlock } from "./keepalived-text.ts";

type Place = Pick<KeepalivedBlock, "words" | "file" | "line">;

interface Remark {
  readonly subject: string;
  readonly what: string;
  /** Lines by file. */
  readonly places: Map<string, number[]>;
  /** Why an instance or a virtual server is not imported at all. */
  readonly isWhole: boolean;
}

/** What a person has to know of the hosts' files; the same thing is told once for all of its lines. */
export class KeepalivedRemarks {
  readonly #remarks = new Map<string, Remark>();

  /** `subject`: what the line is about, if its first word does not say so. */
  say(place: Place, what: string, subject?: string): void {
    this.#add(place, what, subject, false);
  }

  leaveOut(place: Place, why: string, subject?: string): void {
    this.say(place, `is left out: ${why}`, subject);
  }

  /** The same for an instance or a virtual server, of which nothing remains. */
  leaveOutWhole(place: Place, why: string, subject?: string): void {
    this.#add(place, `is left out: ${why}`, subject, true);
  }

  /** `digest (a.conf:45, 49; b.conf:45) is left out: …` */
  get texts(): readonly string[] {
    return [...this.#remarks.values()].map(textOf);
  }

  /** Why nothing may be left to import. */
  get reason(): string | undefined {
    const [first, ...others] = this.#remarks.values();
    const whole = [first, ...others].find((each) => each?.isWhole) ?? first;
    return whole && textOf(whole);
  }

  #add(place: Place, what: string, given: string | undefined, isWhole: boolean): void {
    const { words, file, line } = place;
    const subject = given ?? words[0] ?? "";
    const key = `${subject}\n${what}`;
    const remark = this.#remarks.get(key) ?? { subject, what, places: new Map(), isWhole };
    const lines = remark.places.get(file) ?? [];
    if (!lines.includes(line)) lines.push(line);
    remark.places.set(file, lines);
    this.#remarks.set(key, remark);
  }
}

function textOf({ subject, what, places }: Remark): string {
  const written = [...places].map(([file, lines]) => {
    return `${file}:${lines.toSorted((a, b) => a - b).join(", ")}`;
  });
  return `${subject} (${written.join("; ")}) ${what}`;
}
