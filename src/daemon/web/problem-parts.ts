import { splitList } from "../../core/listed-text.ts";
import type { Problem } from "../../health/problem.ts";
import { pageOf } from "../../health/problem-pages.ts";

/** A problem as the page lays it out. */
export interface ShownProblem extends Pick<Problem, "code" | "reason" | "severity"> {
  readonly title: string;
  /** The rest of a long headline. */
  readonly detail: string;
  readonly items: readonly string[];
  readonly help: readonly HelpPart[];
}

/** Prose, or a command that can be copied. */
export type HelpPart = string | { readonly command: string };

/** A longer headline is divided, if it has a place for that. */
const TITLE_MAX = 60;

export function shownProblem(problem: Problem): ShownProblem {
  const { code, reason, severity, text } = problem;
  const page = pageOf(problem);
  const help = [problem.help, page && `see paceline help ${page}`].filter(Boolean).join("; ");
  const { headline, items } = splitList(text);
  const divided =
    headline.length > TITLE_MAX
      ? /^([^(]{12,}?)(?:[:;] |, (?=so |and |but ))(.+)$/s.exec(headline)
      : null;
  const [, title = headline, detail = ""] = divided ?? [];
  return { code, ...(reason && { reason }), severity, title, detail, items, help: helpParts(help) };
}

const PROGRAM =
  "(?:pacelined?|journalctl|systemctl|update-rc\\.d|drbdadm|ip|ss|nft|sysctl|modprobe|groupadd|chmod|chown)";

/** Where a remedy puts a command without backticks. "Run paceline on node1" is prose. */
const BEFORE_COMMAND =
  "(?<=^|[:;] |\\(|\\b(?:see|use|(?<!not )run) )(?!pacelined? (?:on|there|\\d+)\\b)";

/** An argument may contain punctuation, but does not end with it unless it is quoted. */
const ARGUMENT = `(?!(?:there|and|or)[,;.:]?(?: |$))(?:"[^"]*"|'[^']*'|[^\\s()\`]*[^\\s()\`,;.:])`;

const COMMAND = new RegExp(`\`([^\`]+)\`|${BEFORE_COMMAND}(${PROGRAM}(?: ${ARGUMENT})+)`, "g");

/**
 * Finds the commands in a remedy. They keep their place in the sentence, because the words before a command may
 * say when it is safe.
 */
export function helpParts(help: string): HelpPart[] {
  const parts: HelpPart[] = [];
  let end = 0;
  for (const { 0: all, 1: quoted, 2: bare, index } of help.matchAll(COMMAND)) {
    const command = quoted ?? bare ?? "";
    if (!new RegExp(`^${PROGRAM} `).test(command)) continue;
    parts.push(help.slice(end, index), { command });
    end = index + all.length;
  }
  return [...parts, help.slice(end)].filter((part) => part !== "");
}
