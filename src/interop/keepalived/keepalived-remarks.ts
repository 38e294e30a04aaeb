import type { KeepalivedBlock } from "./keepalived-text.ts";

type Place = Pick<KeepalivedBlock, "words" | "file" | "line">;

interface Remark {
  readonly subject: string;
  readonly what: string;
  /** Lines by file. */
  readonly places: Map<string, number[]>;
  /** True if a whole instance or virtual server was omitted. */
  readonly isWhole: boolean;
}

/** Collects notes for the operator. Identical notes are merged and list all their lines. */
export class KeepalivedRemarks {
  readonly #remarks = new Map<string, Remark>();

  /** `subject` defaults to the first word of the line. */
  say(place: Place, what: string, subject?: string): void {
    this.#add(place, what, subject, false);
  }

  leaveOut(place: Place, why: string, subject?: string): void {
    this.say(place, `is left out: ${why}`, subject);
  }

  /** Records that a whole instance or virtual server is omitted. */
  leaveOutWhole(place: Place, why: string, subject?: string): void {
    this.#add(place, `is left out: ${why}`, subject, true);
  }

  /** `digest (a.conf:45, 49; b.conf:45) is left out: …` */
  get texts(): readonly string[] {
    return [...this.#remarks.values()].map(textOf);
  }

  /** The remark that best explains an empty import. */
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
