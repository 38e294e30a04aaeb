import { type Words, wordsFrom } from "../../core/code-words.ts";
import { oneLine, withList } from "../../core/listed-text.ts";
import type { Millis } from "../../core/units.ts";
import { formatDuration } from "../../core/written-duration.ts";
import { FENCING_LOOP_LIMIT, FENCING_LOOP_WINDOW } from "../definition/fence-loop.ts";
import { holdWords } from "../reports/hold-catalogue.ts";
import type { BlockedReason } from "../reports/plan.ts";
import type {
  Distrust,
  FencingHold,
  NodeReason,
  QuorumWait,
  StoppedReason,
} from "../reports/status-codes.ts";
import { contactWords } from "./contact-words.ts";
import { listed, obstacleList } from "./obstacles.ts";
import { newerStateWords } from "./quorum-words.ts";

/*
 * One sentence for each code of `status-codes.ts`. The CLI shows them; the daemon also writes them
 * into the fields that releases without codes read (`detail`, `stoppedReason`, `waitingFor` …).
 */

const NODE: Words<NodeReason> = {
  RESTARTING: ({ leftMs }) =>
    `its daemon restarts and its resources keep running; waiting up to ${Math.ceil(leftMs / 1000)} s more`,
  NEW: () => "new in the definition: has not joined yet",
  LEFT: ({ active = [] }) =>
    active.length === 0 ? "left cleanly" : `left, and still runs ${active.join(", ")}`,
  LEAVING: () => "leaving",
  FENCED: ({ isConfirmed }) => (isConfirmed ? "confirmed off by an operator" : "fenced"),
  LOST: ({ mayRun, contact, grace, isOwnGrace }) => {
    const how = contactWords(contact);
    if (isOwnGrace) return `unreachable from this side: ${how ?? "no heartbeat"}`;
    if (grace !== undefined) {
      const next = `${mayRun ? "fencing" : "recovery"} in ${Math.ceil(grace.leftMs / 1000)} s`;
      const cause = how === undefined || contact?.code === "SILENT" ? "" : ` (${how})`;
      return `silent for ${Math.floor(grace.silentMs / 1000)} s, ${next}${cause}`;
    }
    if (!mayRun) return how === undefined ? "lost: no heartbeat" : `lost: ${how}`;
    const until = "it may still run resources until it is fenced";
    return withList(how === undefined ? "lost" : `lost: ${how}`, [until]);
  },
  UNHEARD: ({ contact }) => contactWords(contact) ?? "this side has not heard it yet",
  UNSEEN: ({ contact }) => contactWords(contact) ?? "not seen since this DC took over",
  NOT_JOINED: ({ contact }) =>
    `has not joined since it was started again: ${contactWords(contact) ?? "see its log"}`,
  WAITING: ({ contact, isIdle }) => {
    const report = isIdle
      ? "it runs nothing that requires fencing"
      : "it is probing and stopping its resources";
    return withList(`waits to join: ${contactWords(contact) ?? "see its log"}`, [report]);
  },
  COUNTED_OFF: () => "recorded as off; it joins once it runs nothing that requires fencing",
  NO_STATUS: () => "its status has not arrived yet",
  OVERRIDE: ({ author, reason, expires }) => {
    const until = expires === undefined ? "" : ` until ${new Date(expires).toISOString()}`;
    return `by ${author}${reason ? `: ${reason}` : ""}${until}`;
  },
  ATTRIBUTE: ({ name }) => `by its attribute ${name}`,
  ON_FAIL: () => "after a failure with on-fail: standby, until a cleanup",
  UNTRUSTED: ({ detail, why }) => `not trusted: ${distrustWords(why) ?? detail}`,
};

const DISTRUST: Words<Distrust> = {
  CLOCK_OFF: ({ offsetMs }) => `its clock is ${offsetText(offsetMs)} the others`,
  DISK: ({ detail }) => `it cannot write its state: ${detail}`,
};

/** Returns undefined without a code, or for a code from a newer release. */
export function distrustWords(why: Distrust | undefined): string | undefined {
  return why === undefined ? undefined : wordsFrom(DISTRUST, why);
}

/** How a clock differs: `3 s ahead of`. */
export function offsetText(ms: Millis): string {
  return `${Math.round(Math.abs(ms) / 1_000)} s ${ms > 0 ? "ahead of" : "behind"}`;
}

/** May have a list; `nodeWords` is the same on one line. */
export function nodeList(reason: NodeReason): string | undefined {
  return wordsFrom(NODE, reason);
}

export function nodeWords(reason: NodeReason): string | undefined {
  const text = nodeList(reason);
  return text && oneLine(text);
}

const STOPPED: Words<StoppedReason> = {
  NO_DC: () => "there is no DC: nothing is decided",
  NO_QUORUM: () => "this side has no quorum",
  UNKNOWN: ({ nodes }) => `the status of ${listed(nodes)} has not arrived`,
  STARTS: ({ nodes, hold, blockedBy }) => {
    if (blockedBy !== undefined)
      return `it cannot start on ${nodes.join(", ")}, because ${blockedBy}`;
    const wait = hold && holdWords(hold);
    return `will start on ${nodes.join(", ")}${wait === undefined ? "" : `; it waits for ${wait}`}`;
  },
  UNMANAGED: () => "it is unmanaged, so it is not started",
  NO_CANDIDATE: () => "no node is allowed to run it",
  NO_NODE: ({ obstacles }) => obstacleList(obstacles),
  HELD_BACK: ({ obstacles }) => obstacleList(obstacles),
};

/** Whether a resource is shown as stopped only because its state is unknown. */
export function isUnknown({ whyStopped }: { readonly whyStopped?: StoppedReason }): boolean {
  return whyStopped?.code === "UNKNOWN" || whyStopped?.code === "NO_DC";
}

/** Whether a node is absent without having left or been fenced, so that it may run anything. */
export function isUnreachable({ why }: { readonly why?: NodeReason }): boolean {
  return why?.code === "LOST" || why?.code === "UNHEARD" || why?.code === "UNSEEN";
}

/** May have a list; `stoppedWords` is the same on one line. */
export function stoppedList(reason: StoppedReason): string | undefined {
  return wordsFrom(STOPPED, reason);
}

export function stoppedWords(reason: StoppedReason): string | undefined {
  const text = stoppedList(reason);
  return text && oneLine(text);
}

const BLOCKED: Words<BlockedReason> = {
  FAILED: ({ nodes }) => {
    const places = nodes.length === 0 ? "" : ` on ${nodes.join(" and ")}`;
    return `it failed${places}; fix the cause, then clean it up`;
  },
  ACTIVE_TWICE: ({ nodes }) =>
    `it is active on ${nodes.join(" and ")}, but should be active only once`,
  TICKET_FROZEN: ({ ticket }) => `ticket ${ticket} is lost, and its loss-policy is freeze`,
  LEFT_ACTIVE: ({ node }) =>
    `${node} left and still runs it; it starts nowhere else until ${node} is back or confirmed off`,
  AWAITS_STOP: ({ resource, node }) =>
    `the definition has changed, and ${resource} must stop on ${node} first, but it is blocked or unmanaged`,
  NEVER_RAN: ({ nodes, cause, formerName }) =>
    `${formerName === undefined ? "its" : `it replaces ${formerName}, whose`} stop failed on ${nodes.join(" and ")} (${cause}), ` +
    "so parts of it may be active; no node is fenced, because that configuration had never run",
  WAITS_FOR_OPERATOR: () => "it is waiting for an operator",
};

export function blockedWords(reason: BlockedReason): string | undefined {
  return wordsFrom(BLOCKED, reason);
}

const QUORUM: Words<QuorumWait> = {
  MAY_BE_OUTDATED: ({ nodes }) => newerStateWords(nodes),
  WAIT_FOR_ALL: ({ nodes }) =>
    `waiting for ${nodes.join(", ")}, not seen since the start (wait-for-all)`,
};

export function quorumWaitWords(wait: QuorumWait): string | undefined {
  return wordsFrom(QUORUM, wait);
}

const HOLD: Words<FencingHold> = {
  FENCING_LOOP: ({ target, times, windowMs, leftMs }) =>
    `${target} was fenced ${times} times within ${formatDuration(windowMs)} ` +
    `(${FENCING_LOOP_LIMIT}, ${FENCING_LOOP_WINDOW}): for the next ` +
    `${formatDuration(Math.max(1, Math.ceil(leftMs / 60_000)) * 60_000)} the cluster does not fence ` +
    `it automatically, and its resources are not started elsewhere. ` +
    `Find out why it is lost repeatedly, then run \`paceline fence off ${target}\` ` +
    `or, if it is off, \`paceline fence confirm ${target}\``,
};

export function fencingHoldWords(hold: FencingHold): string | undefined {
  return wordsFrom(HOLD, hold);
}

/** Describes all fencing holds; null if there are none. An older DC sends only the text. */
export function heldBackText({
  holds = [],
  held,
}: {
  readonly holds?: readonly FencingHold[];
  readonly held: string | null;
}): string | null {
  const words = holds.map(fencingHoldWords);
  return words.length === 0 || words.includes(undefined) ? held : words.join("; ");
}
