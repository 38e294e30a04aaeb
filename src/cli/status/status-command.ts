import { setTimeout as sleep } from "node:timers/promises";
import { findProblems, isHealthy, withVerdict } from "../../health/problems.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { failoverLines } from "../../views/reports/failover-view.ts";
import { statusView } from "../../views/status/status-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { shownError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

export interface StatusOptions {
  readonly watch?: boolean;
  readonly check?: boolean;
  readonly verbose?: boolean;
}

/** `paceline status`. */
export async function statusCommand(
  context: CliContext,
  options: StatusOptions,
): Promise<ExitCode> {
  if (options.watch === true) return await watchStatus(context);
  const report = await withClient(context, (client) => client.request({ method: "status" }));
  if (context.json) printJson(context, withVerdict(report));
  else {
    context.out(statusView(report, context.paint));
    const more = options.verbose === true ? failoverLines(report, context.paint) : [];
    for (const line of more) context.out(`${line}\n`);
  }
  return options.check === true && !isHealthy(findProblems(report)) ? EXIT.failed : EXIT.ok;
}

/** The longest time between redraws, which keeps the displayed ages current. */
const REFRESH_MS = 2_000;
/** The shortest time between redraws, since a failover produces a burst of events. */
const PAUSE_MS = 100;
const RECONNECT_MS = 1_000;

/** Runs until interrupted, and reconnects when the daemon restarts. */
async function watchStatus(context: CliContext): Promise<ExitCode> {
  for (;;) {
    try {
      await withClient(context, (client) => watchOne(context, client));
    } catch (error) {
      const { message, code } = shownError(error);
      if (code === "PERMISSION_DENIED" || code === "INTERNAL") throw error;
      draw(context, `${context.paint("red", message)}\n(trying again)\n`);
    }
    await sleep(RECONNECT_MS);
  }
}

async function watchOne(context: CliContext, client: ControlClient): Promise<void> {
  let changed = (): void => undefined;
  let ended = false;
  void client.closed.then(() => {
    ended = true;
    changed();
  });
  await client.subscribe(() => changed());
  while (!ended) {
    // Listen before requesting the status, so that no change is missed.
    const nextChange = new Promise<void>((resolve) => {
      changed = resolve;
    });
    show(context, await client.request({ method: "status" }));
    await Promise.race([nextChange, sleep(REFRESH_MS)]);
    await sleep(PAUSE_MS);
  }
}

function show(context: CliContext, report: StatusReport): void {
  // One report per line, so that a program can stream them.
  if (context.json) context.out(`${JSON.stringify(withVerdict(report))}\n`);
  else draw(context, statusView(report, context.paint));
}

/** Overwrites the screen line by line instead of clearing it, to avoid flicker. */
function draw(context: CliContext, text: string): void {
  if (context.json) return;
  context.out(`\u001b[H${text.replaceAll("\n", "\u001b[K\n")}\u001b[J`);
}
