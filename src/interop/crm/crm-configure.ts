import { closest } from "../../core/suggestion.ts";
import { CibBuilder, element, type ForeignCib } from "../cib/cib-builder.ts";
import { nodesIn } from "../cib/named-nodes.ts";
import { CRM_DEFINITIONS, crmOptions, knowsWord, resolveCrm } from "../script/crm-levels.ts";
import type { InputLine } from "../script/here-documents.ts";
import { matchAt } from "../script/shell-line.ts";
import { readScript, type ScriptCommand, type ScriptDialect } from "../script/shell-script.ts";
import { erase } from "./crm-edits.ts";
import { type CrmWord, readCrmLine, readWord } from "./crm-lines.ts";
import { CrmSession, type CrmStatement } from "./crm-session.ts";

/** The group is the last level. */
const PROMPT = /crm\([^)\n]{0,200}\)(?:\w+ ){0,3}(\w*)# */y;
const MAIN_LEVELS = ["configure", "", "resource", "node", "cib"];
const MISTYPED = "primitive group clone location colocation order property modgroup".split(" ");

const DIALECT: ScriptDialect = {
  program: "crm",
  isDefinition: (line) => CRM_DEFINITIONS.includes(/^\S*/.exec(line)![0].toLowerCase()),
  ownLineEnd(text, at) {
    if (/^#!.{0,80}sh\b/.test(text)) return undefined;
    const prompt = matchAt(PROMPT, text, at);
    const line = matchAt(/.*/y, text, at);
    const isOwn = prompt !== "" || DIALECT.isDefinition!(line) || isOtherCommand(line);
    return isOwn ? readCrmLine(text, at + prompt.length).end : undefined;
  },
};

/** Some commands of crmsh, such as `set`, `cd` and `rm`, are commands of the shell too. */
function isOtherCommand(line: string): boolean {
  const [first] = /^\S*/.exec(line)!;
  if (/[;&|`]|\$\(|^(set|rm) +[-+/]/.test(line)) return false;
  return /^conf[a-z]*$/.test(first) || MAIN_LEVELS.some((level) => knowsWord(level, first));
}

/** Converts the output of `crm configure show`, or commands of crmsh in a script, a session or a file, to a CIB. */
export function readCrmConfigure(text: string): ForeignCib & { readonly mayLackNodes: boolean } {
  const builder = new CibBuilder(text);
  const session = new CrmSession(builder);
  let levels: readonly string[] = [];
  let mayLackNodes = false;
  const { items, isScript } = readScript(text, DIALECT, builder);
  for (const item of items) {
    if (item.kind === "other") reportUnknown(builder, item.words, item.offset, isScript);
    else if (item.kind === "own") levels = runLine(session, text, item.offset, levels);
    else levels = runCall(session, builder, item);
    mayLackNodes ||= item.kind === "command" || levels.length > 0;
  }
  session.finish();
  if (mayLackNodes && builder.of("nodes").length === 0) {
    for (const id of new Set(nodesIn(builder.build().cib)))
      builder.add("nodes", element("node", 0, { id, uname: id }));
  }
  return { ...builder.build(), mayLackNodes };
}

/** Runs a line that is not given to crm by the shell. Returns the levels that it leaves open. */
function runLine(
  session: CrmSession,
  text: string,
  offset: number,
  open: readonly string[],
): readonly string[] {
  PROMPT.lastIndex = offset;
  const [prompt = "", shown] = PROMPT.exec(text) ?? [];
  const { words, end } = readCrmLine(text, offset + prompt.length);
  const start = words[words.findIndex((each) => each.text.toLowerCase() === "xml") + 1]?.offset;
  const xml = { text: text.slice(start ?? end, end), offset: start ?? end };
  const isListed = shown === undefined && open.length === 0;
  const statement = { words, offset, xml, isListed };
  if (!isListed) return session.run(statement, shown === undefined ? open : [shown]) ?? [];
  if (isAtRoot(words)) return session.run(statement, []) ?? [];
  session.run(statement, ["configure"]);
  return [];
}

/** A file for `crm -f` begins at the root level, but a listing is at the level `configure`. */
function isAtRoot(words: readonly CrmWord[]): boolean {
  const [first = "", second] = words.map(({ text }) => text);
  if (first === "node") return second === undefined || knowsWord("node", second);
  return /^(cd|status|report)$/.test(first) || resolveCrm([first], "").entered.length > 0;
}

/** Runs `crm …` with its standard input. Returns the levels of the interactive session that it begins. */
function runCall(
  session: CrmSession,
  builder: CibBuilder,
  { offset, unknown, isConditional, input, ...command }: ScriptCommand,
): readonly string[] {
  const { words: texts, file, shadow } = crmOptions(command.words);
  // crmsh splits its arguments again, except for those with a space.
  const words = texts.map((each) => ({
    text: /\s/.test(each) ? each : readWord(each, 0).text,
    offset,
  }));
  const call = resolveCrm(texts, "");
  const statement = { words, offset, unknown, isConditional };
  session.use(shadow);
  const method = call.name === "load" ? texts[call.length] : undefined;
  if (input && (method === "update" || (method === "replace" && !isConditional))) {
    session.objects.isConditional = false;
    if (method === "replace") erase(session.objects);
    for (const line of input)
      session.run({ ...statementOf(line), isConditional, isListed: true }, ["configure"]);
    return [];
  }
  let levels = session.run(statement, []);
  if (call.name !== undefined) return [];
  if (input === undefined && file === undefined) return levels ?? [];
  if (!input) {
    const source = file === undefined || file === "-" ? "its standard input" : file;
    builder.lose(
      offset,
      `the commands that crm reads from ${source} are left out: use a here-document`,
    );
  }
  for (const line of input ?? []) {
    const each = { ...statementOf(line), isConditional };
    if (levels !== null) levels = session.run(each, levels);
    else if (each.words.length > 0)
      builder.lose(line.offset, "this line is left out: it follows quit");
  }
  return [];
}

function statementOf({ text, offset, unknown }: InputLine): CrmStatement {
  const words = readCrmLine(text, 0).words.map((word) => ({ ...word, offset }));
  const xml = /^\s*xml\s+(<.*)$/s.exec(text)?.[1];
  return {
    words: xml
      ? [
          { text: "xml", offset },
          { text: xml, offset },
        ]
      : words,
    offset,
    unknown,
  };
}

/** Tells a mistyped command or the rest of one from text that was copied by accident. */
function reportUnknown(
  builder: CibBuilder,
  words: readonly string[],
  offset: number,
  isScript: boolean,
): void {
  const command = words[0]!.toLowerCase();
  const name = JSON.stringify(command);
  const meant = words.length > 1 ? closest(command, MISTYPED) : undefined;
  const hasSetting = words.some((word) => /^[\w-]+=/.test(word));
  if (CRM_DEFINITIONS.includes(command)) {
    builder.lose(offset, `${name} is left out: the shell does not pass this line to crm`);
    return;
  }
  // Many programs have a short name that resembles a command of crmsh.
  if (isScript && (meant === undefined || command.length < 5)) return;
  if (meant !== undefined) builder.lose(offset, `${name} is left out: did you mean ${meant}?`);
  else
    builder[hasSetting ? "lose" : "note"](
      offset,
      `${name} is ignored: \`crm configure show\` prints no such line`,
    );
}
