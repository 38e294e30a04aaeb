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

/** Grants, revokes and the like. */
export class TicketRequests {
  readonly #requests: PlannedChanges;
  #isCommitting = false;

  constructor(requests: PlannedChanges) {
    this.#requests = requests;
  }

  /** This node is the coordinator no longer: what it has proposed is not waited for. */
  close(): void {
    this.#isCommitting = false;
  }

  change(request: TicketRequest, respond: Respond): void {
    const wish = this.#wish(request);
    if ("ok" in wish) {
      respond(wish);
      return;
    }
    // Without a quorum our copy may be old: even that a ticket is revoked already may be wrong.
    if (!this.#requests.ports.quorate) {
      respond(notQuorate());
      return;
    }
    this.#requests.whatIf({ tickets: wish.tickets }, respond, (plan) => {
      const changes = plan?.summary ?? [];
      const { ticket, unchanged } = wish;
      if (request.dryRun === true) respond(ok({ ticket, unchanged, changes }));
      else this.#commit(request, changes, respond);
    });
  }

  /**
   * The ticket is looked at again, for others may have changed it while the plan was made; and one
   * change is made at a time, as each writes all of a ticket. That nothing changes takes a quorum, too.
   */
  #commit(request: TicketRequest, changes: TicketReport["changes"], respond: Respond): void {
    const wish = this.#isCommitting ? busy() : this.#wish(request);
    if ("ok" in wish) {
      respond(wish);
      return;
    }
    const { ticket, unchanged } = wish;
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

  /** What the request makes of the tickets as they are now. */
  #wish({ action, ticket: name }: TicketRequest): TicketWish | ControlFailure {
    const { ports } = this.#requests;
    const known = ticketsKnown(ports.cib(), ports.definition().policy);
    const ticket = changedTicket(known, name, action, ports.wall());
    if ("ok" in ticket) return ticket;
    const tickets = known.map((each) => (each.id === name ? ticket : each));
    return { ticket, unchanged: known.includes(ticket), tickets };
  }
}

interface TicketWish {
  readonly ticket: TicketRecord;
  readonly unchanged: boolean;
  /** All of them, if it were so. */
  readonly tickets: readonly TicketRecord[];
}

function busy(): ControlFailure {
  return fail("BUSY", "another ticket is being changed", "try again");
}

/** The ticket as it would be; or why there is no such ticket. */
export function changedTicket(
  known: readonly TicketRecord[],
  name: string,
  action: TicketAction,
  wall: WallTime,
): TicketRecord | ControlFailure {
  const ticket = known.find((each) => each.id === name);
  if (ticket === undefined) {
    const ids = known.map(({ id }) => id);
    const hint = didYouMean(name, ids) ?? "constraints: ticket: of the definition names them";
    return { ok: false, code: "UNKNOWN_TICKET", message: `nothing needs a ticket ${name}`, hint };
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
