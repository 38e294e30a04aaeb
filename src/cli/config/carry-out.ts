import { outageWords, stoppedBy } from "../../health/expected-outcome.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { isRenameWarning } from "../../model/definition/rename.ts";
import type { ApplyReport } from "../../model/reports/control.ts";
import type { ResourceReport } from "../../model/reports/status-report.ts";
import { endedOverrideWords } from "../../model/text/override-words.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { checkSummaryLines } from "../../views/explain/resource-checks-view.ts";
import { plain } from "../../views/format/paint.ts";
import { stepList } from "../../views/format/step-list.ts";
import { warn } from "../common/change-plan.ts";
import { type CliContext, confirmOrThrow, printJson, withClient } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import type { Verify } from "../common/override-change.ts";
import type { YesOptions } from "../common/program-options.ts";
import { rowsOf } from "../common/report-names.ts";
import { type ApplyWaitOptions, beginApplyWait, type CommitReport } from "./apply-wait.ts";
import type { EditReview } from "./edit-review.ts";

export interface ApplyOptions extends ApplyWaitOptions, YesOptions {
  readonly comment?: string;
  readonly base?: number;
  readonly dryRun?: boolean;
}

/** A command's additions to applying a definition. */
export interface ApplySteps {
  /** Must be confirmed whatever the plan is. Without a terminal, that takes `--yes`. */
  readonly question?: string;
  /** Runs after the confirmation, and must call `send`. `next` lists the steps that are left to the user. */
  readonly commit?: (
    client: ControlClient,
    send: (stage: Stage) => Promise<ApplyReport>,
  ) => Promise<CommitReport & { readonly next?: readonly string[] }>;
  /** The resources that the command's name asks to stop. */
  readonly stops?: readonly string[];
  /** The overrides that are removed right after the commit. */
  readonly ends?: readonly Override[];
  /** Replaces the check of `--wait`. */
  readonly verify?: Verify;
  /** The generated address of a service follows the service's name. */
  readonly mayRenameAddresses?: true;
  /** The text that the command has edited. Its warnings are not repeated. */
  readonly editedText?: string;
}

type Stage = { readonly dryRun?: true; readonly baseVersion?: number };

type Carry = (client: ControlClient, stage: Stage) => Promise<ApplyReport>;

type ReviewedSteps = ApplySteps & { readonly review: EditReview };

/** Commits a change of the definition. On a terminal, it first shows the plan and asks for confirmation. */
export async function carryOut(
  context: CliContext,
  options: ApplyOptions,
  steps: ReviewedSteps,
  request: Carry,
): Promise<ExitCode> {
  const commit: NonNullable<ApplySteps["commit"]> = steps.commit ?? ((_client, send) => send({}));
  const { question, verify, review, ends = [] } = steps;
  const carry: Carry = async (...args) => ({ ...(await request(...args)), checks: review.checks });
  return await withClient(context, async (client) => {
    if (options.dryRun === true) {
      const plan = await carry(client, { dryRun: true });
      const lost = await unaskedStops(client, plan, steps);
      showReport(context, plan, "would change", ends);
      if (lost.length > 0) warn(context, outageWords(lost));
      return EXIT.ok;
    }
    const mayAsk =
      options.yes !== true && (question !== undefined || (context.interactive && !context.json));
    const plan = mayAsk ? await carry(client, { dryRun: true }) : undefined;
    const asked = plan && (await questionAbout(client, plan, steps));
    if (plan !== undefined && asked !== undefined) {
      if (!context.json) showReport(context, plan, "would change", ends);
      if (!(await confirmOrThrow(context, asked, false))) {
        context.err("nothing was changed\n");
        return EXIT.failed;
      }
    }
    // The answer holds for the plan that was shown, however long it took.
    const base = plan !== undefined && asked !== undefined && { baseVersion: plan.version };
    const wait = await beginApplyWait(context, client, options, verify);
    const report = await commit(client, (stage) => carry(client, { ...base, ...stage }));
    if (ends.length > 0)
      await client.request({ method: "override-remove", ids: ends.map(({ id }) => id) });
    if (wait === undefined || !context.json) showReport(context, report, "changes", ends);
    if (report.next !== undefined && !context.json)
      context.out(`\nNext:\n${stepList(report.next)}`);
    await wait?.(report);
    return EXIT.ok;
  });
}

/** Undefined if the plan needs no confirmation. */
async function questionAbout(
  client: ControlClient,
  plan: ApplyReport,
  steps: ReviewedSteps,
): Promise<string | undefined> {
  const { question, review, ends = [] } = steps;
  if (plan.unchanged && ends.length === 0) return undefined;
  if (question !== undefined) return question;
  const lost = await unaskedStops(client, plan, steps);
  if (lost.length > 0) return `${plain(outageWords(lost))}. Continue?`;
  const matters =
    plan.changes.length > 0 ||
    plan.warnings.some(isRenameWarning) ||
    (await review.hasNewWarning());
  return matters ? "Continue?" : undefined;
}

/** The serving resources that would run nowhere, although the command does not ask for that. */
async function unaskedStops(
  client: ControlClient,
  { changes }: ApplyReport,
  { question, stops = [], review }: ReviewedSteps,
): Promise<ResourceReport[]> {
  if (changes.length === 0 || question !== undefined) return [];
  const report = await client.request({ method: "status" });
  const meant = stops.flatMap((id) => rowsOf(report, id)).map(({ resource }) => resource);
  const started = changes.flatMap(({ action, blocked, resource = "" }) =>
    ["start", "promote"].includes(action) && !blocked ? resourceIdOf(resource) : [],
  );
  return stoppedBy(report, changes).filter(
    ({ resource }) =>
      !meant.includes(resource) && !started.includes(review.newNames.get(resource) ?? ""),
  );
}

function showReport(
  context: CliContext,
  report: ApplyReport,
  verb: "changes" | "would change",
  ends: readonly Override[],
): void {
  if (context.json) {
    const removed = ends.length > 0 && { removed: ends.map(({ id }) => id) };
    printJson(context, { ...report, ...removed });
    return;
  }
  if (report.unchanged && ends.length === 0) {
    context.out(`nothing changed: this is version ${report.version}, already in force\n`);
    return;
  }
  if (verb === "changes") {
    context.out(`${context.paint("green", `version ${report.version} is in force`)}\n`);
  }
  const differences = [...(report.differences ?? []), ...ends.map(endedOverrideWords)];
  for (const each of differences) context.out(`  ${plain(each)}\n`);
  if (report.differences !== undefined && differences.length === 0)
    context.out("  only comments or layout differ\n");
  const lines = changesView(report.changes, context.paint);
  context.out(lines.length === 0 ? "no resource is touched\n" : `what ${verb}:\n`);
  for (const line of lines) context.out(`${line}\n`);
  const { checks = [] } = report;
  if (verb !== "changes" || checks.some((each) => each.unchecked || each.problems.length > 0)) {
    for (const line of checkSummaryLines(checks)) context.out(`${line}\n`);
  }
}
