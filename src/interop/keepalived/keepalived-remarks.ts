import type { KeepalivedBlock } from "./keepalived-text.ts";

type Place = Pick<KeepalivedBlock, "words" | "file" | "line">;

interface Remark {
  readonly subject: string;
  readonly what: string;
  /** Lines by file. */
  readonly places: Map<string, Set<number>>;
  /** `whole`: an instance or a virtual server is lost. `part`: one of its addresses, servers or checks, or its scheduler. */
  readonly loss: "whole" | "part" | undefined;
}

/** Collects notes for the operator. Identical notes are merged and list all their lines. */
export class KeepalivedRemarks {
  readonly #remarks = new Map<string, Remark>();

  /** `subject` defaults to the first word of the line. */
  say(place: Place, what: string, subject?: string): void {
    this.#add(place, what, subject, undefined);
  }

  leaveOut(place: Place, why: string, subject?: string): void {
    this.say(place, `is left out: ${why}`, subject);
  }

  /** Like `leaveOut`, for something without which traffic goes elsewhere. */
  lose(place: Place, why: string, subject?: string): void {
    this.#add(place, `is left out: ${why}`, subject, "part");
  }

  /** Records that a whole instance or virtual server is omitted. */
  leaveOutWhole(place: Place, why: string, subject?: string): void {
    this.#add(place, `is left out: ${why}`, subject, "whole");
  }

  /** `digest (a.conf:45, 49; b.conf:45) is left out: …` */
  get texts(): readonly string[] {
    return [...this.#remarks.values()].map(textOf);
  }

  get losses(): readonly string[] {
    return [...this.#remarks.values()].filter(({ loss }) => loss !== undefined).map(textOf);
  }

  /** The remark that best explains an empty import. */
  get reason(): string | undefined {
    const [first, ...others] = this.#remarks.values();
    const whole = [first, ...others].find((each) => each?.loss === "whole") ?? first;
    return whole && textOf(whole);
  }

  #add(place: Place, what: string, given: string | undefined, loss: Remark["loss"]): void {
    const { words, file, line } = place;
    const subject = given ?? words[0] ?? "";
    const key = `${subject}\n${what}`;
    const remark = this.#remarks.get(key) ?? { subject, what, places: new Map(), loss };
    remark.places.set(file, (remark.places.get(file) ?? new Set()).add(line));
    this.#remarks.set(key, remark);
  }
}

function textOf({ subject, what, places }: Remark): string {
  const written = [...places].map(([file, lines]) => {
    return `${file}:${[...lines].sort((a, b) => a - b).join(", ")}`;
  });
  return `${subject} (${written.join("; ")}) ${what}`;
}
