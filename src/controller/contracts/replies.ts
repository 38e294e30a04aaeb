import type { ControlFailure, ControlReply } from "../../model/reports/control.ts";

/** Delivers the reply to a control request. */
export type Respond = (reply: ControlReply) => void;

export function ok(result: unknown): ControlReply {
  return { ok: true, result };
}

export function fail(code: string, message: string, hint?: string): ControlFailure {
  return hint === undefined ? { ok: false, code, message } : { ok: false, code, message, hint };
}

export function notQuorate(): ControlFailure {
  return fail(
    "NOT_QUORATE",
    "this partition has no quorum: nothing was changed",
    "restore enough of the missing nodes (see `paceline status`) or their network; if they are permanently off, `paceline status` names the command to continue",
  );
}

export function notReady(): ControlFailure {
  return fail("NOT_READY", "not all members have reported their status yet", "try again soon");
}
