/** Ends an import whose input is damaged, or exceeds a limit. */
export class ImportRefusal extends Error {
  readonly line: number;

  constructor(line: number, reason: string) {
    super(reason);
    this.line = line;
  }

  static at(text: string, offset: number, reason: string): ImportRefusal {
    return new ImportRefusal(text.slice(0, offset).split("\n").length, reason);
  }
}

/** The most commands or lines that define something, in one input. */
export const DEFINITIONS_MAX = 10_000;
/** The most services or VRRP instances in one input. */
export const SERVICES_MAX = 1_000;

/** Throws at the first of these parts of a text that exceeds the limit. */
export function limitCount(
  text: string,
  offsets: readonly number[],
  limit: number,
  what: string,
): void {
  const excess = offsets[limit];
  if (excess !== undefined) throw ImportRefusal.at(text, excess, `more than ${limit} ${what}`);
}
