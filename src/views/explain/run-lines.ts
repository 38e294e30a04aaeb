import { spanText } from "../../core/span-text.ts";
import { agoText, clockText } from "../../core/time-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { RunReport } from "../../model/reports/control.ts";
import { type Paint, plain } from "../format/paint.ts";

/**
 * Renders a resource's latest operation results and agent output. `briefly` omits silent successes.
 */
export function runLines(
  runs: readonly RunReport[],
  now: WallTime,
  briefly: boolean,
  paint: Paint,
): string[] {
  const isTelling = ({ failed, stdout, stderr }: RunReport) =>
    failed || stdout !== undefined || stderr !== undefined;
  const shown = briefly ? runs.filter(isTelling) : runs;
  if (shown.length === 0) return [];
  return [
    "",
    paint("bold", "Latest agent results"),
    ...shown.flatMap((run) => of(run, now, paint)),
  ];
}

function of(run: RunReport, now: WallTime, paint: Paint): string[] {
  const { resource, node, operation, intervalMs, failed, result, rc, exitReason, at, tookMs } = run;
  const often = intervalMs === 0 ? "" : ` every ${spanText(intervalMs)}`;
  const when = `${clockText(at, now)}, ${agoText(at, now)}`;
  const { standingFor } = run;
  const order =
    standingFor === undefined
      ? ""
      : `, by the standing order for the loss of ${plain(standingFor)}`;
  const took = tookMs === undefined ? "" : `, took ${tookMs} ms`;
  const why = exitReason === undefined || exitReason === result ? "" : `: ${plain(exitReason)}`;
  const what = `${plain(operation)}${often} of ${plain(resource)} on ${plain(node)}`;
  const code = paint(failed ? "red" : "green", `${result} (exit code ${rc})`);
  return [
    `  ${what}: ${code}${why}  ${paint("dim", `${when}${took}${order}`)}`,
    ...said("stdout", run.stdout),
    ...said("stderr", run.stderr),
  ];
}

function said(stream: string, text: string | undefined): string[] {
  return (text?.split("\n") ?? []).map((line) => `      ${stream}: ${plain(line)}`);
}
