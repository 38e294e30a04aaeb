import { type Words, wordsFrom } from "../../core/code-words.ts";
import { type Note, type NoteLevel, note } from "../../core/note.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { describeResult, isDegradedCode } from "../agents/exit-code.ts";
import { traceWords } from "../cluster/agent-trace.ts";
import type { Override, TicketRecord } from "../cluster/cib.ts";
import { quorumText } from "../reports/service-report.ts";
import type { TimelineFact, Undone } from "../reports/timeline-fact.ts";
import { changesWords } from "./change-words.ts";
import { listed } from "./obstacles.ts";
import { doneWords } from "./operation-words.ts";
import { endedOverrideWords, overrideWords } from "./override-words.ts";

const UNDONE: Words<Undone> = {
  BLOCKED: ({ resource }) => `${resource} is blocked`,
  NOT_RUNNING: ({ resource }) => `${resource} does not run`,
  NO_SERVERS: ({ service }) => `service ${service} does not work`,
  PROBLEM: ({ text }) => text,
  WAITING: ({ resource, action, reason }) =>
    `${resource} waits to ${action}${reason === undefined ? "" : ` (${reason})`}`,
};

function undoneWords(left: readonly Undone[], more: number): string {
  const named = new Set(left.map((each) => wordsFrom(UNDONE, each) ?? each.code));
  return [...named, ...(more > 0 ? [`${more} more`] : [])].join(", ");
}

const WORDS: Words<TimelineFact> = {
  LAST_HEARTBEAT: ({ node }) => `last heartbeat of ${node}`,
  NODE_LOST: ({ node, reason, graceMs }) => {
    const how = reason === "cut" ? "cut: not all members hear each other" : reason;
    if (graceMs === undefined || reason === "restarted") return `${node} is lost (${how})`;
    const cause = reason === "silent" ? "" : ` (${reason === "stuck" ? "its daemon hangs" : how})`;
    return `${node} is silent${cause}, and has ${spanText(graceMs)} to return`;
  },
  GRACE_OVER: ({ node, silentMs, isOff }) =>
    `${node} is lost: ${isOff ? "its power devices report that it is off" : `it has been silent for ${spanText(silentMs)}`}`,
  RELEASE_AWAITED: ({ nodes }) => `waited for ${nodes.join(", ")} to release resources`,
  INTERRUPTION: ({ node, ms, graceMs }) =>
    `${node} rode out an interruption of ${spanText(ms)} (grace period: ${spanText(graceMs)})`,
  NODE_EXPELLED: ({ node, silentMs, windowMs = 60_000 }) =>
    `${node} is expelled: it was silent for ${spanText(silentMs)} within ${spanText(windowMs)}`,
  NODE_LEFT: ({ node, active }) =>
    `${node} left ${active.length === 0 ? "cleanly" : `and still runs ${active.join(", ")}`}`,
  NODE_RESTARTS: ({ node }) => `${node} restarts its daemon, and leaves its resources running`,
  NODE_BACK: ({ node, downMs }) =>
    `${node} is back: it went down about ${spanText(downMs)} ago, without leaving the cluster`,
  DECIDED: ({ transition, ...changes }) => `transition ${transition}: ${changesWords(changes)}`,
  STANDING_ORDER: ({ resource, node, lost }) =>
    `${node} starts ${resource} by its standing order for the loss of ${lost}`,
  OPERATION_DONE: ({ resource, node, operation }) =>
    `${resource} ${doneWords(operation) ?? operation} on ${node}`,
  OPERATION_FAILED: ({ resource, node, operation, exitReason, ...result }) => {
    const why = exitReason ? `: ${exitReason}` : "";
    if (isDegradedCode(result.rc)) return `${resource} runs on ${node}, but is degraded${why}`;
    return `${operation} of ${resource} failed on ${node}: ${describeResult(result)}${why}`;
  },
  FENCED: ({ node, operation, isConfirmedByHand, detail }) => {
    const outcome = isConfirmedByHand ? "confirmed-by-operator" : "succeeded";
    return `${operation} of ${node} ${outcome}: ${detail}`;
  },
  FENCING_FAILED: ({ node, detail }) => `fencing of ${node} failed: ${detail}`,
  UNFENCING_FAILED: ({ node, detail }) => `unfencing of ${node} failed: ${detail}`,
  SETTLED: ({ tookMs }) => `all is settled${sinceFault(tookMs)}`,
  INCOMPLETE: ({ tookMs, left, more }) =>
    `nothing more can be done${sinceFault(tookMs)}: ${undoneWords(left, more)}`,
  OUTAGE: ({ left, more }) => undoneWords(left, more),
  RESTORED: ({ outages }) => `the outage of ${listed(outages.map(({ name }) => name))} is over`,
  SOLVED: () => "all is well again",
  AGENT_WARNING: ({ resource, node, text }) => `${resource} on ${node}: ${text}`,
  OVERRIDE_SET: ({ override }) =>
    `${overrideWords(override)}, by ${override.author}${remarks(override)}`,
  OVERRIDE_REMOVED: ({ override }) => endedOverrideWords(override),
  OVERRIDE_EXPIRED: ({ override }) =>
    `the override has expired, so ${endedOverrideWords(override)}`,
  TICKET_SET: ({ ticket, author }) =>
    `${ticketWords(ticket)}${author === undefined ? "" : `, by ${author}`}`,
  CLUSTER_RECOVERED: ({ survivors, stateOf, off, author }) =>
    `${author} recovered the cluster on ${survivors.join(", ")} with the state of ${stateOf}, without ${off.join(", ")}`,
  CLEANED_UP: ({ resources, node }) =>
    `a cleanup cleared the failures of ${resources.join(", ")}${node === undefined ? "" : ` on ${node}`}`,
  TRACE_BEGUN: ({ trace }) => `${traceWords(trace)}, by ${trace.author}${remarks(trace)}`,
  TRACE_ENDED: ({ resource }) => `${resource} is no longer traced`,
  DEFINITION_APPLIED: ({ version, author, comment }) => {
    const why = comment === undefined ? "" : `: ${comment}`;
    return `definition ${version} is in force, by ${author}${why}`;
  },
  DRILL_CUT_OFF: ({ node, forMs, author }) =>
    `drill: ${author} cut ${node} off from the other nodes for ${spanText(forMs)}`,
  DRILL_ENDED: ({ name, outcome, detail, author }) =>
    `drill of ${name} ${outcome}: ${detail} (${author})`,
  ADDRESS_TAKEN: ({ resource, node, address }) =>
    `${address} of ${resource} was removed on ${node} outside the cluster, and is being restored`,
  ADDRESS_FOUND: ({ resource, node, address }) =>
    `${address} of ${resource} is up on ${node}, and the cluster did not put it there: it checks whether ${resource} runs here`,
  CHECK_TURNED: ({ node, check, target, passes }) => {
    const of = target === undefined ? "" : ` of ${target}`;
    return `check ${check}${of} ${passes ? "passes" : "fails"} on ${node}`;
  },
  SERVER_CHANGED: ({ service, server, state, detail }) =>
    `server ${server} of ${service} is ${state}${detail === undefined ? "" : `: ${detail}`}`,
  SERVICE_WORKS: ({ service, working, servers }) =>
    `service ${service} works again: ${working} of ${servers} servers work`,
  SERVICE_FAILED: ({ service, working, servers, quorum, weight, isSorry }) => {
    const rest = isSorry ? "; the sorry server takes its connections" : "";
    return `service ${service} does not work: ${quorumText(working, servers, quorum, weight)}${rest}`;
  },
};

/** Formats a fact for display, and for releases that do not know facts. */
export function timelineWords(fact: TimelineFact): string {
  return wordsFrom(WORDS, fact) ?? fact.code;
}

/** An event for both the timeline and the log. */
export interface LoggedFact<F extends TimelineFact = TimelineFact> {
  readonly fact: F;
  readonly note: Note;
}

export function loggedFact<F extends TimelineFact>(
  level: NoteLevel,
  event: string,
  fact: F,
  fields: Note["fields"] & object,
): LoggedFact<F> {
  return { fact, note: note(level, event, timelineWords(fact), fields) };
}

export function ticketWords({ id, granted, standby }: TicketRecord): string {
  const state = granted ? "granted" : "not granted";
  return `ticket ${id} is ${state}${standby ? ", in standby" : ""}`;
}

function remarks({ reason, expires }: Pick<Override, "reason" | "expires">): string {
  const until = expires === undefined ? "" : ` until ${new Date(expires).toISOString()}`;
  return `${until}${reason === undefined ? "" : `: ${reason}`}`;
}

function sinceFault(tookMs: Millis | undefined): string {
  return tookMs === undefined ? "" : ` ${spanText(tookMs)} after the fault`;
}
