import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";
import { DRY_RUN, WAIT, YES } from "../common/program-options.ts";
import type { TicketOptions } from "./ticket-command.ts";

const load = () => import("./ticket-command.ts");

const CHANGES = [
  ["grant", "let this cluster run the resources that need the ticket; no other site may have it"],
  [
    "revoke",
    "take the ticket from this cluster; dependent resources stop, or follow their loss-policy",
  ],
  ["standby", "stop the resources that need the ticket, but keep other sites from getting it"],
  ["activate", "end standby"],
] as const;

/** `paceline ticket …`: verbs as in crmsh's `site ticket`. */
export function addTicketCommands(program: Command, maker: CommandMaker): void {
  const ticket = commandGroup(
    program,
    "ticket",
    "control which site runs the resources that need a ticket",
  );
  maker.add(ticket, "list", "the tickets that constraints need, and their state", async (context) =>
    (await load()).listTickets(context),
  );
  for (const [action, description] of CHANGES) {
    maker.add<TicketOptions>(
      ticket,
      `${action} <ticket>`,
      description,
      async (context, [name], options) =>
        (await load()).changeTicket(context, action, name ?? "", options),
      [YES, WAIT, DRY_RUN],
    );
  }
}
