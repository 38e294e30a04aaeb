import { checkXmlCharacters } from "../../config/yaml/lookalike-characters.ts";
import type { WallTime } from "../../core/units.ts";
import { type CibResult, readCib } from "../../interop/cib/cib-reader.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { parseDateTime } from "../../policy/rules/date-time.ts";
import { CliError } from "../common/cli-error.ts";
import { readCibText, refuseOtherKind } from "./cib-text.ts";

export interface SimulationInput {
  readonly definition: PolicyDefinition;
  readonly status: ClusterStatus;
  readonly now: WallTime;
  readonly diagnostics: readonly Diagnostic[];
}

/** Reads a CIB, and throws if it is unusable. */
export function readUsableCib(path: string): UsableCib {
  const { text, problem } = readCibText(path);
  const cib = readCib(text);
  const { definition, status } = cib;
  const diagnostics = [
    ...(problem === undefined ? [] : [unreadable(problem)]),
    ...checkXmlCharacters(text, path),
    ...cib.diagnostics,
  ];
  if (definition !== undefined && status !== undefined) {
    return { ...cib, diagnostics, definition, status };
  }
  refuseOtherKind(path, text, "cib");
  const error = new CliError("INVALID_DEFINITION", `${path} is not a usable CIB`);
  throw Object.assign(error, { details: cib.diagnostics });
}

function unreadable(problem: string): Diagnostic {
  const message = `some characters of the file cannot be decoded: ${problem}`;
  const hint = "save it as UTF-8, or let its first line name the encoding";
  return { code: "NOT_UTF8", severity: "warning", message, hint };
}

type UsableCib = CibResult & Required<Pick<CibResult, "definition" | "status">>;

/** Reads a CIB. The simulated time is `at`, else the CIB's execution date, else now. */
export function readSimulationInput(
  path: string,
  at: string | undefined,
  now: WallTime,
): SimulationInput {
  const cib = readUsableCib(path);
  const time = at === undefined ? (cib.executionDate ?? now) : readTime(at);
  return {
    definition: cib.definition,
    status: { ...cib.status, timeZone: LOCAL },
    now: time,
    diagnostics: cib.diagnostics,
  };
}

/** Dates without an offset are local time, as crm_simulate takes them. */
export const LOCAL = Intl.DateTimeFormat().resolvedOptions().timeZone;

export function readTime(text: string): WallTime {
  const seconds = parseDateTime(text, LOCAL);
  if (seconds !== undefined) return seconds * 1000;
  const hint = "an ISO 8601 date: 2026-11-21, 2026-11-21T12:30, 2026-325";
  throw new CliError("USAGE", `${JSON.stringify(text)} is not a time`, hint);
}
