import type { CibBuilder } from "../cib/cib-builder.ts";
import {
  CRM_DEFINITIONS,
  type CrmCall,
  isCrmQuery,
  isNavigation,
  knowsWord,
  resolveCrm,
} from "../script/crm-levels.ts";
import { CrmCursor, CrmSyntaxError } from "./crm-cursor.ts";
import { ACL_COMMANDS, define, defineXml } from "./crm-definitions.ts";
import { CONFIGURE_EDITS, type CrmEdit } from "./crm-edits.ts";
import type { CrmWord } from "./crm-lines.ts";
import { NODE_EDITS, RESOURCE_EDITS } from "./crm-management.ts";
import { CONDITIONAL, CrmObjects } from "./crm-objects.ts";

/** One command for crmsh, from its arguments, its standard input, a prompt or a file. */
export interface CrmStatement {
  readonly words: readonly CrmWord[];
  readonly offset: number;
  /** The text after `xml`, where it is in the input as written. */
  readonly xml?: CrmWord;
  readonly unknown?: string | undefined;
  readonly isConditional?: boolean;
  /** It is a part of a listing, or of a file for `load`. */
  readonly isListed?: boolean;
}

const EDITS: Readonly<Record<string, Readonly<Record<string, CrmEdit>>>> = {
  configure: CONFIGURE_EDITS,
  resource: RESOURCE_EDITS,
  node: NODE_EDITS,
};

const OVERRIDES = /^(resource (move|migrate|ban)|node (standby|maintenance))$/;

/** Runs the commands of crmsh on an empty configuration. Each change is made, or reported as a loss. */
export class CrmSession {
  readonly objects = new CrmObjects();
  readonly #builder: CibBuilder;
  /** The shadow CIB in use. */
  #shadow: string | undefined;
  /** The position of the first change in each shadow CIB that has not been committed. */
  readonly #uncommitted = new Map<string, number>();

  constructor(builder: CibBuilder) {
    this.#builder = builder;
  }

  /** Each run of crm begins with the live CIB, unless it has the option `--cib`. */
  use(shadow: string | undefined): void {
    this.#shadow = shadow === "live" ? undefined : shadow;
  }

  /** Runs a statement at the last of these levels, and returns the levels for the next one; null after `quit`. */
  run(statement: CrmStatement, levels: readonly string[]): readonly string[] | null {
    const texts = statement.words.map(({ text }) => text);
    const call = resolveCrm(texts, levels.at(-1) ?? "");
    const { name } = call;
    const args = texts.slice(call.length);
    if (name === undefined) return [...levels, ...call.entered];
    if (/^(quit|bye|exit)$/.test(name)) return null;
    if (isNavigation(name)) return call.entered.length > 0 ? levels : moved(levels, args[0]);
    if (isCrmQuery(call, args)) return levels;
    const isPair = args[0]?.includes("=") !== false || name === "xml";
    const title = [...(call.level === "configure" ? [] : [call.level]), name, isPair ? "" : args[0]]
      .join(" ")
      .trim();
    try {
      this.#change(statement, call, name);
      if (statement.isConditional)
        this.#builder.note(statement.offset, `${title} is imported once, although ${CONDITIONAL}`);
    } catch (error) {
      if (!(error instanceof CrmSyntaxError)) throw error;
      this.#builder.lose(error.offset, `${title} is left out: ${error.message}`);
    }
    return levels;
  }

  finish(): void {
    this.objects.addTo(this.#builder);
    for (const [name, offset] of this.#uncommitted) {
      const message = `no command commits the shadow CIB ${name}, but its changes are imported`;
      this.#builder.lose(offset, message);
    }
  }

  #change(statement: CrmStatement, { level, length }: CrmCall, name: string): void {
    const { offset, unknown, isConditional = false, isListed = false } = statement;
    const objects: CrmObjects = this.objects;
    const words = new CrmCursor(statement.words.slice(length), offset);
    Object.assign(objects, { offset, isConditional });
    if (unknown !== undefined)
      objects.refuse(`replace ${unknown} with literal text; commands are never executed`);
    const isDefinition = level === "configure" && CRM_DEFINITIONS.includes(name);
    const edit = knowsWord(level, name) ? EDITS[level]?.[name] : undefined;
    if (level === "cib") {
      this.#switchCib(name, words);
      return;
    }
    if (this.#shadow !== undefined && !this.#uncommitted.has(this.#shadow))
      this.#uncommitted.set(this.#shadow, offset);
    if (isDefinition && name === "xml") {
      const text = words.rest().map((each) => each.text);
      defineXml(objects, statement.xml ?? { text: text.join(" "), offset }, !!statement.xml);
    } else if (isDefinition) define(objects, name, words, !isListed);
    else if (edit !== undefined) edit(objects, words);
    else objects.refuse(reasonAgainst(level, name));
    if (ACL_COMMANDS.test(name) && !isListed)
      objects.refuse("access control lists are not converted");
  }

  #switchCib(name: string, words: CrmCursor): void {
    const [given, ...options] = words.rest().map(({ text }) => text);
    const isFresh = name === "new" && ![given, ...options].includes("empty");
    if (name === "commit") this.#uncommitted.delete(given ?? this.#shadow ?? "");
    else if (name === "use") this.use(given);
    else if (isFresh) this.use(given ?? "without a name");
    else if (name !== "delete") words.fail("this command is not converted");
  }
}

function reasonAgainst(level: string, name: string): string {
  if (OVERRIDES.test(`${level} ${name}`))
    return `a definition holds no overrides; repeat it with paceline ${level} ${name.replace("move", "migrate")}`;
  if (level === "configure" && knowsWord(level, name))
    return "import the output of `crm configure show` instead";
  return "this command is not converted";
}

/** The levels after `up` or `cd PATH`. A path that is not a level leaves them as they are. */
function moved(levels: readonly string[], path = ".."): readonly string[] {
  const result = [...levels];
  for (const step of path.split("/")) {
    if (step === "..") result.pop();
    else if (step !== "") result.push(...resolveCrm([step], result.at(-1) ?? "").entered);
  }
  return result;
}
