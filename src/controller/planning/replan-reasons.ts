import { RECORDS } from "../../cib/records.ts";
import type { WallTime } from "../../core/units.ts";
import { readTrace, tracedResource } from "../../model/cluster/agent-trace.ts";
import type { Cib, CibCommand, DefinitionVersion } from "../../model/cluster/cib.ts";
import type { OperatorFact } from "../../model/reports/timeline-fact.ts";
import { overrideWords } from "../../model/text/override-words.ts";
import { type LoggedFact, loggedFact, ticketWords } from "../../model/text/timeline-words.ts";

/** Describes the causes of plans for the log, and operators' changes for the timeline. */

/** Describes a changed attribute, or a deleted one (null). A fail count is described as a failure. */
export function attributeReason(node: string, name: string, value: string | null): string {
  if (name.startsWith(RECORDS.retry.prefix)) return `retrying failed resources on ${node}`;
  if (name === RECORDS.graceOver.name && value !== null)
    return `the grace period of ${node} has ended`;
  const failure = /^(?:fail-count|last-failure)-(.+)#(\w+)_\d+$/.exec(name);
  if (failure === null) return `${name} of ${node} changed`;
  const [, resource, operation] = failure;
  return value === null
    ? `failures of ${resource} on ${node} are forgotten`
    : `${operation} of ${resource} failed on ${node}`;
}

export function viewReason(lost: readonly string[], joined: readonly string[]): string {
  if (lost.length > 0) return `${lost.join(", ")} lost`;
  return joined.length > 0 ? `${joined.join(", ")} joined` : "view changed";
}

/** Describes a committed command. `command` is undefined for several changes at once, as in a snapshot. */
export function changeReason(command: CibCommand | undefined): string {
  switch (command?.kind) {
    case "apply-definition":
      return `a definition by ${command.author}`;
    case "judge-definition":
      return `the verdict on definition ${command.version}`;
    case "set-override":
      return overrideWords(command.override);
    case "remove-overrides":
      return `${command.ids.join(", ")} removed`;
    case "record-fencing":
      return `fencing of ${command.record.target}: ${command.record.outcome}`;
    case "set-ticket":
      return ticketWords(command.ticket);
    case "set-attribute":
      if (isTrace(command)) return traceChange(command).note.message;
      return `${command.name}${command.node === undefined ? "" : ` of ${command.node}`} changed`;
    case "record-departure":
      return `${command.departure.node} may leave`;
    case "end-departure":
      return `${command.node} is back`;
    case undefined:
    case "nothing":
      return "the CIB changed";
  }
}

/** The facts for an operator's change or its expiry. */
export function manualChanges(
  before: Cib,
  command: CibCommand | undefined,
  now: WallTime,
): LoggedFact<OperatorFact>[] {
  switch (command?.kind) {
    case "set-override": {
      const { override } = command;
      const fact = { code: "OVERRIDE_SET", override } as const;
      return [loggedFact("info", "override-set", fact, { id: override.id })];
    }
    case "set-ticket": {
      const { ticket, author } = command;
      const by = author === undefined ? {} : { author };
      const fact = { code: "TICKET_SET", ticket, ...by } as const;
      return [loggedFact("info", "ticket", fact, { ticket: ticket.id })];
    }
    case "set-attribute":
      return isTrace(command) ? [traceChange(command)] : [];
    case "remove-overrides":
      return before.overrides
        .filter(({ id }) => command.ids.includes(id))
        .map((override) => {
          const isOver = override.expires !== undefined && override.expires <= now;
          const code = isOver ? "OVERRIDE_EXPIRED" : "OVERRIDE_REMOVED";
          return loggedFact("info", "override-removed", { code, override }, { id: override.id });
        });
    default:
      return [];
  }
}

type SetAttribute = Extract<CibCommand, { kind: "set-attribute" }>;

function isTrace({ node, name }: SetAttribute): boolean {
  return node === undefined && tracedResource(name) !== undefined;
}

function traceChange({ name, value }: SetAttribute): LoggedFact<OperatorFact> {
  const trace = value === undefined ? undefined : readTrace({ name, value });
  const resource = tracedResource(name) ?? "";
  const fact: OperatorFact =
    trace === undefined ? { code: "TRACE_ENDED", resource } : { code: "TRACE_BEGUN", trace };
  return loggedFact("info", "trace", fact, { resource });
}

/** The fact for a newly applied definition. */
export function definitionFact({ version, author, comment }: DefinitionVersion): OperatorFact {
  const why = comment === undefined ? {} : { comment };
  return { code: "DEFINITION_APPLIED", version, author, ...why };
}
