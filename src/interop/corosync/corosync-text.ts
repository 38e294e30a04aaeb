import { ImportRefusal } from "../import-refusal.ts";

/** A section of a corosync.conf. */
export interface CorosyncSection {
  readonly name: string;
  readonly line: number;
  readonly values: readonly CorosyncValue[];
  readonly sections: readonly CorosyncSection[];
}

export interface CorosyncValue {
  readonly key: string;
  readonly value: string;
  readonly line: number;
}

interface OpenSection extends CorosyncSection {
  readonly values: CorosyncValue[];
  readonly sections: OpenSection[];
}

const SECTIONS_MAX = 1_000;
const TOP_LEVEL = /^(totem|nodelist|quorum|logging)$/;

/**
 * Parses a corosync.conf line by line, as corosync does (parse_section in exec/coroparse.c). It
 * recognizes `NAME {`, `KEY: VALUE`, `}` and whole-line comments, and ignores other lines. Of the braces, only the last
 * may be missing.
 */
export function readCorosyncText(text: string): CorosyncSection {
  const root: OpenSection = { name: "", line: 0, values: [], sections: [] };
  const open = [root];
  for (const [index, raw] of text.split("\n").entries()) {
    const written = raw.trim();
    const line = index + 1;
    if (written === "" || written.startsWith("#")) continue;
    const inner = open.at(-1)!;
    const brace = written.indexOf("{");
    const colon = written.indexOf(":");
    if (brace >= 0) {
      const section = { name: written.slice(0, brace).trim(), line, values: [], sections: [] };
      if (inner !== root && (TOP_LEVEL.test(section.name) || section.name === inner.name))
        throw neverClosed(inner);
      if (inner.sections.push(section) > SECTIONS_MAX)
        throw new ImportRefusal(line, `more than ${SECTIONS_MAX} sections`);
      open.push(section);
    } else if (colon >= 0) {
      const key = written.slice(0, colon).trim();
      inner.values.push({ key, value: written.slice(colon + 1).trim(), line });
    } else if (written.includes("}") && open.length > 1) open.pop();
    else if (written === "}") throw new ImportRefusal(line, "this } closes nothing");
  }
  if (open.length > 2) throw neverClosed(open.at(-1)!);
  return root;
}

function neverClosed({ name, line }: CorosyncSection): ImportRefusal {
  return new ImportRefusal(line, `the section "${name}" is never closed`);
}

export function sectionsOf(section: CorosyncSection, name: string): readonly CorosyncSection[] {
  return section.sections.filter((each) => each.name === name);
}

/** The last value counts, as in corosync's map of keys. */
export function lastValue(
  section: CorosyncSection | undefined,
  key: string,
): CorosyncValue | undefined {
  return section?.values.findLast((each) => each.key === key);
}
