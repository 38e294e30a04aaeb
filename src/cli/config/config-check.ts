import { renderDiagnostics } from "../../config/yaml/render-diagnostics.ts";
import { worstFailoverTimes } from "../../controller/reports/failover-times.ts";
import { countText } from "../../core/count-text.ts";
import { clockText } from "../../core/time-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { moveLimits } from "../../model/network/service-limits.ts";
import { nextHolding } from "../../policy/rules/holding-times.ts";
import { plain } from "../../views/format/paint.ts";
import { longestFailovers } from "../../views/reports/failover-view.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { definedLosses } from "../common/defined-losses.ts";
import { type CheckedSource, readDefinition } from "../common/definition-source.ts";
import { checkWithAgents } from "./agent-checks.ts";
import { checkWithBoot } from "./boot-checks.ts";
import { checkFailovers } from "./failover-checks.ts";

/** `paceline config check [file]`: all errors at once, with line, column and a hint. */
export async function checkConfig(
  context: CliContext,
  file: string | undefined,
  options: { readonly strict?: boolean },
): Promise<ExitCode> {
  return await checkSource(context, await readDefinition(file), file, options);
}

/** `file` is the name to use in suggested commands. */
export async function checkSource(
  context: CliContext,
  read: CheckedSource,
  file: string | undefined,
  options: { readonly strict?: boolean },
): Promise<ExitCode> {
  const checked = await checkWithAgents(read);
  const found = checkFailovers(checkWithBoot(checked), context.now());
  const {
    nodeLosses,
    siteLosses,
    line: survival,
    gap,
  } = definedLosses(found.definition, file ?? found.file, context.now()) ?? {};
  const source = gap === undefined ? found : { ...found, diagnostics: [...found.diagnostics, gap] };
  const { errors, warnings } = countDiagnostics(source);
  const valid = errors === 0 && (options.strict !== true || warnings === 0);
  const failovers =
    source.definition === undefined
      ? new Map()
      : worstFailoverTimes(source.definition, checked.timeouts);
  const drills = nextDrills(source.definition, context.now());
  const notes = moveLimits(source.definition?.services);
  if (context.json) {
    const more = {
      drills,
      nodeLosses,
      siteLosses,
      ...(notes.length > 0 && { notes }),
      diagnostics: source.diagnostics,
      failovers: Object.fromEntries(failovers),
    };
    printJson(context, { valid, errors, warnings, ...more });
  } else {
    showDiagnostics(context, source);
    const counts = `${countText(errors, "error")}, ${countText(warnings, "warning")}`;
    if (!valid) context.err(`${source.file}: ${counts}\n`);
    else {
      context.out(`${source.file}: ${summary(source, warnings)}\n`);
      const lines = [
        ...longestFailovers(failovers),
        ...(survival === undefined || gap ? [] : [plain(survival)]),
        ...notes,
        ...nextDrillLines(drills, context.now()),
      ];
      for (const line of lines) context.out(`${line}\n`);
    }
  }
  return valid ? EXIT.ok : EXIT.invalidDefinition;
}

/** Prints the diagnostics to standard error. */
export function showDiagnostics(context: CliContext, source: CheckedSource): void {
  if (source.diagnostics.length === 0) return;
  const color = context.paint("bold", "x") !== "x";
  context.err(renderDiagnostics(source.diagnostics, source.text, { color, file: source.file }));
  context.err("\n");
}

export function countDiagnostics(source: CheckedSource): { errors: number; warnings: number } {
  const errors = source.diagnostics.filter((each) => each.severity === "error").length;
  return { errors, warnings: source.diagnostics.length - errors };
}

function summary(source: CheckedSource, warnings: number): string {
  const { definition } = source;
  const size =
    definition === undefined
      ? ""
      : ` (cluster ${definition.cluster}, ${countText(definition.nodes.length, "node")}, ${countText(definition.policy.resources.flatMap(primitivesIn).length, "resource")})`;
  return `valid${warnings === 0 ? "" : `, with ${countText(warnings, "warning")}`}${size}`;
}

const YEAR_SECONDS = 366 * 86_400;

/** When each drill of the definition is due next; null if it is not due within a year. */
function nextDrills(
  definition: Definition | undefined,
  now: WallTime,
): Readonly<Record<string, WallTime | null>> {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const times = (definition?.drills ?? []).map(({ name, schedule }) => {
    const next = nextHolding(schedule, Math.ceil(now / 1_000), YEAR_SECONDS, timeZone);
    return [name, next === undefined ? null : next * 1_000] as const;
  });
  return Object.fromEntries(times);
}

function nextDrillLines(times: Readonly<Record<string, WallTime | null>>, now: WallTime): string[] {
  return Object.entries(times).map(([name, at]) => {
    const when =
      at === null
        ? "not due within a year"
        : at - now < 1_000
          ? "due now"
          : `next ${clockText(at, now)}`;
    return `drill ${plain(name)}: ${when}`;
  });
}
