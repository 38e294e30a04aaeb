import { didYouMean } from "../../core/suggestion.ts";
import type { WallTime } from "../../core/units.ts";
import type { TicketRecord } from "../../model/cluster/cib.ts";
import type {
  ControlFailure,
  ControlReply,
  TicketAction,
  TicketReport,
  TicketRequest,
} from "../../model/reports/control.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import { ticketsKnown } from "../state/collected-status.ts";
import type { PlannedChanges } from "./handler-ports.ts";

/** Grants and revokes tickets, and changes their standby state. */
export class TicketRequests {
  readonly #requests: PlannedChanges;
  #isCommitting = false;

  constructor(requests: PlannedChanges) {
    this.#requests = requests;
  }

  /** Stops waiting for a proposal, because this node is no longer the DC. */
  close(): void {
    this.#isCommitting = false;
  }

  change(request: TicketRequest, respond: Respond): void {
    const change = this.#preview(request);
    if ("ok" in change) {
      respond(change);
      return;
    }
    // Without quorum the local CIB may be outdated, so even "already revoked" may be wrong.
    if (!this.#requests.ports.quorate) {
      respond(notQuorate());
      return;
    }
    this.#requests.whatIf({ tickets: change.tickets }, respond, (plan) => {
      const changes = plan?.summary ?? [];
      const { ticket, unchanged } = change;
      if (request.dryRun === true) respond(ok({ ticket, unchanged, changes }));
      else this.#commit(request, changes, respond);
    });
  }

  /**
   * Reads the ticket again, because it may have changed during planning. Changes are made one at a time, since
   * each writes the whole ticket. A request that changes nothing also needs a quorum.
   */
  #commit(request: TicketRequest, changes: TicketReport["changes"], respond: Respond): void {
    const change = this.#isCommitting ? busy() : this.#preview(request);
    if ("ok" in change) {
      respond(change);
      return;
    }
    const { ticket, unchanged } = change;
    const { author } = request;
    const answer = (reply: ControlReply): void => {
      this.#isCommitting = false;
      respond(reply);
    };
    this.#isCommitting = true;
    this.#requests.commit(
      unchanged ? { kind: "nothing" } : { kind: "set-ticket", ticket, author },
      answer,
      () => ({ ticket, unchanged, changes }),
    );
  }

  /** Computes the effect of the request on the current tickets. */
  #preview({ action, ticket: name }: TicketRequest): TicketChange | ControlFailure {
    const { ports } = this.#requests;
    const known = ticketsKnown(ports.cib(), ports.definition().policy);
    const ticket = changedTicket(known, name, action, ports.wall());
    if ("ok" in ticket) return ticket;
    const tickets = known.map((each) => (each.id === name ? ticket : each));
    return { ticket, unchanged: known.includes(ticket), tickets };
  }
}

interface TicketChange {
  readonly ticket: TicketRecord;
  readonly unchanged: boolean;
  /** All tickets after the change. */
  readonly tickets: readonly TicketRecord[];
}

function busy(): ControlFailure {
  return fail("BUSY", "another ticket is being changed", "try again");
}

/** Returns the ticket after the action, or a failure if it is unknown. */
export function changedTicket(
  known: readonly TicketRecord[],
  name: string,
  action: TicketAction,
  wall: WallTime,
): TicketRecord | ControlFailure {
  const ticket = known.find((each) => each.id === name);
  if (ticket === undefined) {
    const ids = known.map(({ id }) => id);
    const hint =
      didYouMean(name, ids) ?? "tickets are named by the ticket constraints of the definition";
    return {
      ok: false,
      code: "UNKNOWN_TICKET",
      message: `no constraint uses a ticket named ${name}`,
      hint,
    };
  }
  switch (action) {
    case "grant":
      return ticket.granted ? ticket : { ...ticket, granted: true, lastGranted: wall };
    case "revoke":
      return ticket.granted ? { ...ticket, granted: false } : ticket;
    default: {
      const standby = action === "standby";
      return ticket.standby === standby ? ticket : { ...ticket, standby };
    }
  }
}
