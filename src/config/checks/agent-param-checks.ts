import { closest } from "../../core/suggestion.ts";
import { parseBoolean } from "../../core/written-boolean.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { AgentMetaData, AgentParameter } from "../../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import { expectedValueWords } from "../../model/agents/parameter-content.ts";
import type { SetupProblem } from "../../model/agents/resource-check.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { AgentUse, WrittenParam } from "../values/load-context.ts";
import { booleanHint, choiceHint } from "../values/value-hints.ts";
import { quote } from "../values/value-readers.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import type { SourceText } from "../yaml/source-text.ts";
import { isDescribed, suggestChoice } from "./described-choices.ts";

/** Every agent of resource-agents takes these, and none lists them (ocf-shellfuncs, "tracing"). */
const UNLISTED = ["trace_ra", "trace_dir"];
/** Fence agent parameters that paceline supplies or handles itself. */
const GIVEN_TO_FENCING = ["action", "plug", "port", "nodename", "password", "password_file"];

/**
 * Checks the parameters of third-party agents against their meta-data. Findings are warnings,
 * because the meta-data may be incomplete, or the other nodes may have another version.
 */
export function checkForeignParams(
  uses: readonly AgentUse[],
  metaDataOf: (agent: string) => AgentMetaData | undefined,
  source: SourceText,
): Diagnostic[] {
  const report = new DefinitionReport(source);
  const templates = new Map(uses.map((use) => [use.id, use]));
  for (const use of uses) {
    const template = use.template === undefined ? undefined : templates.get(use.template);
    const agent = use.agent ?? template?.agent;
    if (agent === undefined || agent.provider === "paceline") continue;
    const metaData = metaDataOf(formatAgentName(agent));
    if (metaData === undefined || metaData.parameters.length === 0) continue;
    const isFencing = agent.class === "stonith";
    const label = isFencing ? agent.type : formatAgentName(agent);
    const checked: Checked = { use, label, isFencing, metaData, report };
    const meant = checkGiven(checked);
    // A resource may supply the parameters that its template lacks.
    if (use.isTemplate) continue;
    checkRequired(checked, [...use.params.keys(), ...(template?.params.keys() ?? []), ...meant]);
  }
  return report.diagnostics();
}

/** Checks the names of the parameters that an OCF agent would receive on a node. An empty value counts as missing. */
export function parameterProblems(
  agent: AgentName,
  params: Readonly<Record<string, string>>,
  { parameters }: AgentMetaData,
): SetupProblem[] {
  const label = formatAgentName(agent);
  const names = parameters.map(({ name }) => name);
  if (names.length === 0) return [];
  const known = new Set([...UNLISTED, ...names, ...names.map((name) => `${name}-file`)]);
  const problems: SetupProblem[] = [];
  for (const parameter of Object.keys(params).filter((name) => !known.has(name))) {
    const near = closest(parameter, names);
    const message = `the agent ${label} has no parameter ${quote(parameter)}`;
    const hint =
      near === undefined ? `paceline agent info ${label} lists them` : `did you mean ${near}?`;
    problems.push({ code: "UNKNOWN_PARAM", message, hint, parameter });
  }
  for (const { name, required, defaultValue } of parameters) {
    if (!required || defaultValue || params[name] || params[`${name}-file`]) continue;
    const message = `the agent ${label} requires the parameter ${name}`;
    problems.push({
      code: "MISSING_PARAM",
      message,
      hint: `params: { ${name}: … }`,
      parameter: name,
    });
  }
  return problems;
}

interface Checked {
  readonly use: AgentUse;
  readonly label: string;
  readonly isFencing: boolean;
  readonly metaData: AgentMetaData;
  readonly report: DefinitionReport;
}

/**
 * Returns the parameters that are supplied by a file, and the likely corrections of unknown names.
 */
function checkGiven({ use, label, isFencing, metaData, report }: Checked): string[] {
  const names = metaData.parameters.map(({ name }) => name);
  const meant: string[] = [];
  for (const [written, param] of use.params) {
    const name = isFencing ? written.replaceAll("-", "_") : written;
    const known = metaData.parameters.find((each) => each.name === name);
    if (known !== undefined) {
      const what = `${written} of ${use.id}`;
      const isReported = !isFencing && checkBoolean(report, what, known, param);
      if (!isReported) checkValue(report, what, known, param, isFencing);
      checkMissingComma(
        report,
        what,
        param,
        names.filter((each) => !use.params.has(each)),
      );
      continue;
    }
    const fromFile = /^(.+)-file$/.exec(written)?.[1];
    if (!isFencing && fromFile !== undefined && names.includes(fromFile)) {
      meant.push(fromFile);
      continue;
    }
    if (UNLISTED.includes(name) || (isFencing && GIVEN_TO_FENCING.includes(name))) continue;
    const message = `the agent ${label} has no parameter ${quote(written)} (${use.id})`;
    const list = isFencing ? `${label} -o metadata` : `paceline agent info ${label}`;
    const near = closest(name, names);
    if (near !== undefined) meant.push(near);
    const hint = near === undefined ? `${list} lists them` : `did you mean ${near}?`;
    report.warning("UNKNOWN_PARAM", param.keySpan, message, hint);
  }
  return meant;
}

/** The spellings of true that agents know by ocf_is_true (ocf-shellfuncs); all others are false. */
const TRUE = /^(yes|true|1|YES|TRUE|True|ja|on|ON)$/;

function checkBoolean(
  report: DefinitionReport,
  what: string,
  { type, defaultValue = "" }: AgentParameter,
  { text, span }: WrittenParam,
): boolean {
  const isTruth = type === "boolean" || /^(true|false|yes|no)$/.test(defaultValue);
  if (!isTruth || parseBoolean(text) !== true || TRUE.test(text)) return false;
  const message = `${what}: agents treat ${quote(text)} as false`;
  report.warning("BAD_PARAM", span, message, "write true");
  return true;
}

function checkValue(
  report: DefinitionReport,
  what: string,
  known: AgentParameter,
  { text, span }: WrittenParam,
  isFencing: boolean,
): void {
  const wantedOf = isFencing ? wantedByFencing : wantedByAgent;
  // Some agents declare a type that their own default violates.
  if (wantedOf(known, known.defaultValue ?? "") !== undefined) return;
  const wanted = isDescribed(known, text) ? undefined : wantedOf(known, text);
  const isWord = known.type === "string" && !isFencing && parseBoolean(text) === undefined;
  const meant = isWord ? suggestChoice(known, text) : undefined;
  if (meant !== undefined) {
    const message = `${what} is ${quote(text)}, which the agent does not list among its values`;
    report.warning("BAD_PARAM", span, message, `did you mean ${meant}?`);
  }
  if (wanted === undefined) return;
  const { choices = [], defaultValue = "" } = known;
  const ms = parseDuration(text) ?? 0;
  // Users often add a unit, as they do everywhere else in the definition.
  const isTime = /[a-z]/i.test(text) && ms > 0 && ms % 1000 === 0;
  const standard =
    defaultValue === "" ? "see the agent's manual" : `the default is ${defaultValue}`;
  const plain = isTime ? `write ${ms / 1000}` : standard;
  const truth = known.type === "boolean" ? booleanHint(text) : plain;
  const hint = choices.length > 0 ? choiceHint(text, choices) : truth;
  report.warning("BAD_PARAM", span, `${what} must be ${wanted}, not ${quote(text)}`, hint);
}

/** Shell agents compare values case-sensitively. */
function wantedByAgent(known: AgentParameter, text: string): string | undefined {
  const { type, choices = [] } = known;
  const isChoice = choices.includes(text) || text === "" || choices.length === 0;
  if (type === "select" && !isChoice) return `one of ${choices.join(", ")}`;
  return expectedValueWords(known, text);
}

/** Follows fencing.py: choices ignore case, seconds are digits, and y and n are not booleans. */
function wantedByFencing(known: AgentParameter, text: string): string | undefined {
  if (known.type === "second") {
    return /^[+-]?\d*$/.test(text.trim()) ? undefined : "a whole number of seconds";
  }
  if (known.type === "boolean" && /^[yn]$/i.test(text)) return "true or false";
  return expectedValueWords(known, text);
}

/** Detects a missing comma: `{ configfile: /etc/x port=80 }` is a single parameter. */
function checkMissingComma(
  report: DefinitionReport,
  what: string,
  { text, span }: WrittenParam,
  others: readonly string[],
): void {
  const [, value, name, rest] = /^([^\s-][^\s;]*)[\s;]+([\w-]+)\s*[=:]\s*(\S.*)$/.exec(text) ?? [];
  if (name === undefined || !others.includes(name)) return;
  const message = `${what} ends with ${quote(`${name}=${rest}`)}, which looks like another parameter`;
  const hint = `put a comma between the two: ${value}, ${name}: ${rest}`;
  report.warning("NO_COMMA", span, message, hint);
}

function checkRequired(
  { use, label, isFencing, metaData, report }: Checked,
  names: readonly string[],
): void {
  const given = new Set(isFencing ? names.map((name) => name.replaceAll("-", "_")) : names);
  if (isFencing) for (const name of GIVEN_TO_FENCING) given.add(name);
  const former = new Set(metaData.parameters.map(({ replaces }) => replaces));
  for (const { name, required, defaultValue = "", replaces = name } of metaData.parameters) {
    if (!required || defaultValue !== "" || former.has(name)) continue;
    if (given.has(name) || given.has(replaces)) continue;
    const message = `${use.id} lacks the parameter ${name}, which the agent ${label} requires`;
    report.warning("MISSING_PARAM", use.span, message, `params: { ${name}: … }`);
  }
}
