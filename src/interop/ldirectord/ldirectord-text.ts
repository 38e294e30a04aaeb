import { DEFINITIONS_MAX, ImportRefusal, SERVICES_MAX } from "../import-refusal.ts";
import type { KeepalivedRemarks } from "../keepalived/keepalived-remarks.ts";
import type { KeepalivedBlock } from "../keepalived/keepalived-text.ts";

/** A directive of an ldirectord.cf. Its words are its name and its unquoted value. */
export type Directive = KeepalivedBlock;

/** Reads `NAME = VALUE` lines, and nests the indented ones in the preceding `virtual`. */
export function readDirectives(
  file: string,
  text: string,
  remarks: KeepalivedRemarks,
): Directive[] {
  const top: Directive[] = [];
  let section: Directive[] | undefined;
  let count = 0;
  for (const [index, raw] of text.split("\n").entries()) {
    const content = raw.replace(/("[^"]*")|#.*/g, "$1").trim();
    if (content === "") continue;
    if (++count > DEFINITIONS_MAX)
      throw new ImportRefusal(index + 1, `more than ${DEFINITIONS_MAX} directives`);
    const [, name, value = ""] = /^([a-z]+)6?\s*=\s*(.*)$/.exec(content) ?? [];
    const words = [name ?? "text", value.replace(/^"(.*)"$/, "$1")];
    const directive = { words, file, line: index + 1, inner: [] };
    if (name === undefined) remarks.leaveOut(directive, "it is not of the form NAME = VALUE");
    else if (name === "virtual") {
      section = directive.inner;
      top.push(directive);
    } else if (section !== undefined && (/^\s/.test(raw) || SECTION_ONLY.test(name))) {
      section.push(directive);
    } else top.push(directive);
  }
  const excess = top[SERVICES_MAX];
  if (excess !== undefined)
    throw new ImportRefusal(
      excess.line,
      `more than ${SERVICES_MAX} services and global directives`,
    );
  return top;
}

/** These belong to a `virtual` even if a web page has lost their indentation. */
const SECTION_ONLY =
  /^(real|service|request|receive|scheduler|protocol|persistent|virtualhost|check(type|port|command))$/;

/** The settings of one virtual service. Records which directives were read. */
export class VirtualSettings {
  readonly #directives: readonly Directive[];
  readonly #read: Set<Directive>;

  /** Later directives override earlier ones. */
  constructor(directives: readonly Directive[], read: Set<Directive>) {
    this.#directives = directives;
    this.#read = read;
  }

  all(name: string): Directive[] {
    const found = this.#directives.filter(({ words }) => words[0] === name);
    for (const each of found) this.#read.add(each);
    return found;
  }

  last(name: string): Directive | undefined {
    return this.all(name).at(-1);
  }

  value(name: string): string | undefined {
    return this.last(name)?.words[1];
  }
}

/** The ports by which ldirectord recognizes a service, and common names from services(5). */
export const PORTS: ReadonlyMap<string, string> = new Map(
  `ftp:21 smtp:25 dns:53 http:80 pop:110 nntp:119 imap:143 ldap:389 https:443 submission:587 ldaps:636
   imaps:993 pops:995 oracle:1521 radius:1812 http_proxy:3128 mysql:3306 pgsql:5432 sip:5060
   domain:53 www:80 pop3:110 pop3s:995 postgresql:5432 ssh:22 telnet:23`
    .split(/\s+/)
    .map((pair) => pair.split(":") as [string, string]),
);
