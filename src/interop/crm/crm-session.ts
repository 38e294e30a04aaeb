/* The lines of an interactive crm session that `crm configure show` does not print. */
import { closest } from "../../core/suggestion.ts";
import { attribute } from "../../core/xml/xml-element.ts";
import type { CibBuilder } from "../cib/cib-builder.ts";
import type { CrmCursor } from "./crm-cursor.ts";
import type { CrmWord } from "./crm-lines.ts";
import type { CrmResource } from "./crm-resources.ts";

/** These navigate, show or commit. */
const WITHOUT_EFFECT =
  /^(commit|verify|show|configure|up|cd|end|back|exit|quit|bye|help|status|simulate|ptest)$/;

const CHANGES =
  "delete rename erase load monitor set edit filter default-timeouts ban move migrate stop unmanage".split(
    " ",
  );
const DEFINITIONS = "primitive group clone location colocation order property modgroup".split(" ");

/** Strips a prompt such as `crm(live)configure#`, or the words up to `crm configure`. */
export function withoutShell(words: readonly CrmWord[]): readonly CrmWord[] {
  const [first, ...rest] = words;
  const prompt = /^crm\([^)]*\)[\w ]*#/.exec(first?.text ?? "")?.[0];
  if (first !== undefined && prompt !== undefined) {
    const text = first.text.slice(prompt.length);
    return text === "" ? rest : [{ text, offset: first.offset + prompt.length }, ...rest];
  }
  const at = words.findIndex(({ text }) => text === "configure");
  const isTyped = at > 0 && words.length > at + 1 && words[at - 1]?.text === "crm";
  return isTyped ? words.slice(at + 1) : words;
}

/** `modgroup GROUP add ID [after|before ID]` or `modgroup GROUP remove ID`. */
export function modifyGroup(words: CrmCursor, resources: CrmResource[]): void {
  const id = words.take("a group");
  const at = resources.findLastIndex(
    ({ element }) => element.name === "group" && attribute(element, "id") === id,
  );
  const group = resources[at] ?? words.fail(`no earlier line defines the group ${id}`);
  const [verb] = words.match(/^(add|remove)$/) ?? words.fail("expected add or remove");
  const member = words.take("a resource");
  const members = group.members.filter((each) => each !== member);
  if (verb === "add") {
    const [side] = words.match(/^(after|before)$/) ?? [];
    const place = side === undefined ? members.length : members.indexOf(words.take("a member"));
    if (place < 0) words.fail(`${id} has no such member`);
    members.splice(place + Number(side === "after"), 0, member);
  }
  resources[at] = { ...group, members };
}

/** Tells a change, a mistyped command or the rest of one from text that was copied by accident. */
export function reportUnknown(
  builder: CibBuilder,
  command: string,
  rest: readonly CrmWord[],
  offset: number,
): void {
  if (WITHOUT_EFFECT.test(command)) return;
  const name = JSON.stringify(command);
  const meant = rest.length > 0 ? closest(command, DEFINITIONS) : undefined;
  if (CHANGES.includes(command))
    builder.lose(
      offset,
      `${name} is left out: import the output of \`crm configure show\` instead`,
    );
  else if (meant !== undefined) builder.lose(offset, `${name} is left out: did you mean ${meant}?`);
  else {
    const hasSetting = [command, ...rest.map(({ text }) => text)].some((word) =>
      /^[\w-]+=/.test(word),
    );
    builder[hasSetting ? "lose" : "note"](
      offset,
      `${name} is ignored: \`crm configure show\` prints no such line`,
    );
  }
}
