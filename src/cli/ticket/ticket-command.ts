import type { TicketAction, TicketReport } from "../../model/reports/control.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { ticketRows } from "../../views/status/ticket-rows.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showChanges, showDryRun } from "../common/dry-run.ts";
import { PlannedWait } from "../common/planned-wait.ts";
import {
  type DryRunOptions,
  type WaitOptions,
  waitMs,
  type YesOptions,
} from "../common/program-options.ts";

export type TicketOptions = YesOptions & WaitOptions & DryRunOptions;

/** `paceline ticket list`. */
export async function listTickets(context: CliContext): Promise<ExitCode> {
  const report = await withClient(context, (client) => client.request({ method: "status" }));
  if (context.json) {
    printJson(context, report.tickets ?? []);
    return EXIT.ok;
  }
  const lines = columns(ticketRows(report, context.paint));
  for (const line of lines) context.out(`${line}\n`);
  if (lines.length === 0) context.out("no constraint needs a ticket (constraints: ticket)\n");
  return EXIT.ok;
}

/**
 * `paceline ticket grant|revoke|standby|activate TICKET`: shows the consequences and asks for
 * confirmation first.
 */
export async function changeTicket(
  context: CliContext,
  action: TicketAction,
  ticket: string,
  options: TicketOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const request = { method: "ticket", action, ticket, author: authorOf(context) } as const;
    const plan = await client.request({ ...request, dryRun: true });
    if (options.dryRun) return showDryRun(context, [ticketText(plan)], { ...plan });
    if (!plan.unchanged && !(await confirmChange(context, action, plan, options))) {
      context.err("nothing was changed\n");
      return EXIT.failed;
    }
    const wait = await PlannedWait.begin(context, client, waitMs(options));
    // Send the request even if nothing would change, because only its reply is confirmed by a
    // quorum.
    const report = await client.request(request);
    if (!context.json) say(context, report);
    await wait?.finish({ changes: report.changes, verify: () => "nothing is left to do" });
    if (context.json)
      printJson(context, { ...report, settled: wait !== undefined, unplanned: wait?.unplanned });
    return EXIT.ok;
  });
}

/** A cluster cannot see which tickets other sites hold, so the operator has to confirm it. */
async function confirmChange(
  context: CliContext,
  action: TicketAction,
  { ticket, changes }: TicketReport,
  options: TicketOptions,
): Promise<boolean> {
  const isGrant = action === "grant";
  const fenced = changes.flatMap((row) => (row.action === "fence" ? [row.node ?? ""] : []));
  const isGrave = isGrant || fenced.length > 0;
  if (options.yes === true || (!isGrave && (!context.interactive || changes.length === 0))) {
    return true;
  }
  const question = isGrant
    ? `Is it certain that no other site has the ticket ${plain(ticket.id)}? Otherwise its resources will run at both sites.`
    : fenced.length > 0
      ? `This cuts the power of ${plain(fenced.join(", "))} at once (loss-policy: fence). Continue?`
      : "Continue?";
  if (context.interactive) showChanges(context.out, context.paint, changes);
  return await confirmOrThrow(context, question, false);
}

function ticketText({ ticket, unchanged }: TicketReport): string {
  const state = ticket.granted ? "granted" : "not granted";
  const already = unchanged ? " already" : "";
  const standby = ticket.standby ? ", in standby" : "";
  return `ticket ${plain(ticket.id)} is${already} ${state}${standby}`;
}

function say(context: CliContext, report: TicketReport): void {
  context.out(`${ticketText(report)}\n`);
  if (!report.unchanged) showChanges(context.out, context.paint, report.changes);
}
