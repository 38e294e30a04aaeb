import type { ControlClient } from "../../io/control/control-client.ts";
import { OutageProbe, type ProbeTarget } from "../../io/probes/outage-probe.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { maskByForm } from "../../model/definition/secret-mask.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { cutOffText, legText, legView } from "../../views/reports/drill-view.ts";
import { type CliContext, confirmOrThrow, printJson, withClient } from "../common/cli-context.ts";
import { shownError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { overrideFor } from "../common/override-change.ts";
import type { DryRunOptions, YesOptions } from "../common/program-options.ts";
import { refuseLockOut } from "../common/replica-readiness.ts";
import { settle } from "../common/settle.ts";
import { cleanMoves } from "./clean-drill.ts";
import { requireAnswers } from "./drill-leg.ts";
import { type DrillLegs, type DrillMoves, recordDrill, runDrill } from "./drill-run.ts";
import { type Drill, drillOf, refuseOutage } from "./drill-target.ts";
import { cutOffOf, hardMoves } from "./hard-drill.ts";

export interface DrillOptions extends YesOptions, DryRunOptions {
  readonly probe?: readonly string[];
  readonly hard?: boolean;
  readonly fence?: boolean;
  readonly as?: string;
}

/** Probes must succeed within this time before the drill, or they could not measure it. */
const FIRST_ANSWER_MS = 3_000;

const PATIENCE_MS = 60_000;

/** `paceline drill RESOURCE|NODE|SITE`: causes a failover, measures it, and restores the placement. */
export async function drillCommand(
  context: CliContext,
  name: string,
  options: DrillOptions,
): Promise<ExitCode> {
  if (options.fence === true && options.hard !== true) {
    throw usageError(
      "--fence works only with --hard",
      "a drill without --hard never fences a node",
    );
  }
  const targets = (options.probe ?? []).map((text) => ({
    name: maskByForm(text),
    target: readProbe(text),
  }));
  const probes = targets.map((each) => ({ ...each, probe: new OutageProbe(each.target) }));
  const called = options.as ?? name;
  let begun: readonly SummaryRow[] | undefined;
  try {
    return await withClient(context, async (client) => {
      // A scheduled drill may begin during a transition, so wait for that to end.
      if (options.as !== undefined) await settle(client, PATIENCE_MS).catch(() => undefined);
      const { drill, changes, moves, warning } = await prepare(context, client, name, options);
      if (options.dryRun) {
        const effect = "the drill has made these moves, and reversed them";
        return showDryRun(context, warning === undefined ? [effect] : [warning, effect], {
          changes,
        });
      }
      if (!(await isAgreed(context, drill, changes, warning, options.yes === true))) {
        context.err("nothing was done\n");
        return EXIT.failed;
      }
      await requireAnswers(probes, FIRST_ANSWER_MS);
      begun = changes;
      const legs = await runDrill(context, moves, { client, probes });
      await recordDrill(context, called, "passed", legText(legs.away), changes);
      show(context, drill, legs);
      return EXIT.ok;
    });
  } catch (error) {
    const { message } = shownError(error);
    if (begun !== undefined) await recordDrill(context, called, "failed", message, begun);
    else if (options.as !== undefined && !options.dryRun)
      await recordDrill(context, called, "skipped", message);
    throw error;
  } finally {
    for (const { probe } of probes) probe.stop();
  }
}

interface Prepared {
  readonly drill: Drill;
  readonly changes: readonly SummaryRow[];
  readonly moves: DrillMoves;
  /** A warning shown before the confirmation prompt. */
  readonly warning?: string;
}

/** Predicts the drill's changes, and refuses a drill that would cause an outage or cannot be undone. */
async function prepare(
  context: CliContext,
  client: ControlClient,
  name: string,
  { hard = false, fence = false }: DrillOptions,
): Promise<Prepared> {
  const report = await client.request({ method: "status" });
  const drill = drillOf(report, name);
  if (hard && drill.site !== undefined)
    throw usageError(
      "--hard cuts off one node, not a site",
      `paceline simulate --site-fail ${drill.site}`,
    );
  if (!hard) {
    const override = overrideFor(context, drill.spec, {});
    const { changes } = await client.request({ method: "what-if", override });
    refuseLockOut(demotedBy(report, changes), "demotion");
    refuseOutage(report, drill, changes);
    return { drill, changes, moves: cleanMoves(context, client, drill) };
  }
  const outlook = await client.request({ method: "what-if", lost: drill.node });
  const { changes } = outlook;
  refuseLockOut(
    report.resources.filter(({ nodes }) => nodes.includes(drill.node)),
    "loss",
  );
  refuseLockOut(demotedBy(report, changes), "demotion");
  refuseOutage(report, drill, changes);
  const cutOff = await cutOffOf(context, client, drill, outlook, fence);
  const moves = hardMoves(context, client, drill, cutOff);
  return { drill, changes, moves, warning: cutOffText(cutOff, report) };
}

function demotedBy({ resources }: StatusReport, changes: readonly SummaryRow[]): ResourceReport[] {
  const demoted = changes.filter(({ fromRole }) => fromRole === "Promoted");
  const ids = demoted.map(({ resource = "" }) => resourceIdOf(resource));
  return resources.filter(({ resource }) => ids.includes(resource));
}

async function isAgreed(
  context: CliContext,
  { name, node, site }: Drill,
  changes: readonly SummaryRow[],
  warning: string | undefined,
  yes: boolean,
): Promise<boolean> {
  const say = context.json ? context.err : context.out;
  say("the drill makes these moves, and then reverses them:\n");
  for (const line of changesView(changes, context.paint)) say(`${line}\n`);
  if (warning !== undefined) say(`${warning}\n`);
  const what = name === node || site !== undefined ? `Every resource on ${node}` : name;
  const question = `${what} will be briefly unavailable twice. Continue?`;

  return await confirmOrThrow(context, question, yes);
}

function show(context: CliContext, { name, node, site }: Drill, { away, back }: DrillLegs): void {
  if (context.json) {
    printJson(context, { name, node, site, away, back });
    return;
  }
  const lines = [
    ...legView(`away from ${node}`, away, context.paint),
    ...legView(`back on ${node}`, back, context.paint),
  ];
  for (const line of lines) context.out(`${line}\n`);
  context.out(`${context.paint("green", "everything is where it was")}\n`);
}

/** `http://10.0.0.100/` or `tcp:10.0.0.100:5432`. */
function readProbe(text: string): ProbeTarget {
  const tcp = /^tcp:(?:\[([^\]]+)\]|([^:[\]/\s]+)):(\d{1,5})$/.exec(text);
  if (tcp !== null) {
    const [, inBrackets, plainHost, digits] = tcp;
    const port = Number(digits);
    const host = inBrackets ?? plainHost;
    if (host !== undefined && port > 0 && port < 65_536) return { kind: "tcp", host, port };
  }
  if (/^https?:\/\/[^/\s]/.test(text) && URL.canParse(text)) {
    return { kind: "http", url: new URL(text) };
  }
  throw usageError(`${text} cannot be probed`, "write http://10.0.0.100/ or tcp:10.0.0.100:5432");
}
