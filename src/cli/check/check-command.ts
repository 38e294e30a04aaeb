import { loadDefinition } from "../../config/load-definition.ts";
import { spanText } from "../../core/span-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import type { Millis } from "../../core/units.ts";
import { probeWithReasons } from "../../io/probes/check-probe.ts";
import { targetsOf } from "../../lrm/health-checks.ts";
import type { CheckSettings } from "../../model/definition/definition.ts";
import { maskByForm } from "../../model/definition/secret-mask.ts";
import type { LaterMove } from "../../model/reports/control.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** Timers may fire a little early. */
const TIMER_SLACK_MS: Millis = 5;

interface Trial {
  readonly check: string;
  readonly node: string;
  readonly passed: boolean;
  readonly targets: readonly {
    readonly target?: string;
    readonly passed: boolean;
    readonly reason?: string;
  }[];
  readonly tookMs: Millis;
  readonly timeoutMs: Millis;
  /** It failed, wholly or for some targets, at its timeout. */
  readonly isTimedOut: boolean;
  /** The changes that this result would cause if it persisted. */
  readonly changes: readonly SummaryRow[];
  /** The changes if every target failed. */
  readonly changesIfFailed: readonly SummaryRow[];
  /** Moves that would follow after a delay. */
  readonly later: readonly LaterMove[];
  readonly laterIfFailed: readonly LaterMove[];
}

/**
 * `paceline check test NAME`: runs the check once on this node. The result does not affect the
 * cluster.
 */
export async function testCheck(context: CliContext, name: string): Promise<ExitCode> {
  const trial = await withClient(context, async (client): Promise<Trial> => {
    const report = await client.request({ method: "status" });
    const { node } = report;
    const { text } = await client.request({ method: "config-show" });
    const check = checkNamed(loadDefinition(text, { inForce: true }).definition?.checks, name);
    const started = performance.now();
    const { passed, reasons, complaint } = await probeWithReasons(check, true, {
      PACELINE_NODE: node,
    });
    const tookMs = Math.round(performance.now() - started);
    const changesAt = async (count: number) => {
      const attribute = { node, name: check.attribute, value: String(count * check.weight) };
      const { changes, later = [] } = await client.request({ method: "what-if", attribute });
      return { changes, later };
    };
    const silence = check.kind === "tcp" ? "it accepts no connection" : "no answer";
    const targets = targetsOf(check).map((target) => ({
      ...(target === "" ? {} : { target: maskByForm(target) }),
      ...(!passed.includes(target) && { reason: reasons?.[target] ?? complaint ?? silence }),
      passed: passed.includes(target),
    }));
    const { timeoutMs } = check;
    const isTimedOut = passed.length < targets.length && tookMs >= timeoutMs - TIMER_SLACK_MS;
    const now = await changesAt(passed.length);
    const failed = await changesAt(0);
    return {
      ...{ check: name, node, passed: passed.length > 0, targets, tookMs, timeoutMs, isTimedOut },
      ...now,
      ...{ changesIfFailed: failed.changes, laterIfFailed: failed.later },
    };
  });
  if (context.json) printJson(context, trial);
  else for (const line of trialView(context, trial)) context.out(`${line}\n`);
  return trial.passed ? EXIT.ok : EXIT.failed;
}

function checkNamed(checks: readonly CheckSettings[] | undefined = [], name = ""): CheckSettings {
  const found = checks.find((each) => each.name === name);
  if (found !== undefined) return found;
  const names = checks.map((each) => each.name);
  const all = names.length === 0 ? "the definition has no checks" : `known: ${names.join(", ")}`;
  throw new CliError("UNKNOWN_CHECK", `there is no check ${name}`, didYouMean(name, names, all));
}

function trialView(context: CliContext, trial: Trial): string[] {
  const { check, node, targets, tookMs, passed } = trial;
  const ifFailed = { changes: trial.changesIfFailed, later: trial.laterIfFailed };
  const results = targets.map(({ target, passed: isWell, reason }) => {
    const what = target === undefined ? check : `${check}, ${target}`;
    const result = isWell ? context.paint("green", "passes") : context.paint("red", "FAILS");
    return `${plain(what)}: ${result} on ${node}${reason === undefined ? "" : `: ${plain(reason)}`}`;
  });
  return [
    ...results,
    `it took ${spanText(tookMs)}`,
    ...(trial.isTimedOut ? [timeoutHint(trial)] : []),
    ...consequence(context, "if this result persists", trial),
    ...(passed ? consequence(context, "if it failed here", ifFailed) : []),
  ];
}

function timeoutHint({ check, timeoutMs }: Trial): string {
  return `its timeout is ${spanText(timeoutMs)}; if that is too short, set \`timeout\` under checks.${plain(check)}, and an \`interval\` that is at least as long`;
}

function consequence(
  context: CliContext,
  when: string,
  { changes, later }: Pick<Trial, "changes" | "later">,
): string[] {
  if (changes.length + later.length === 0) return [`${when}, nothing moves`];
  const waits = later.map(({ resource, to, afterMs }) => {
    return plain(`  ${resource} goes to ${to} after ${spanText(afterMs)}`);
  });
  return [
    `${when}:`,
    ...(changes.length === 0 ? [] : changesView(changes, context.paint)),
    ...waits,
  ];
}
