import type {
  AttributeRecord,
  Cib,
  CibCommand,
  CibResult,
  DefinitionVersion,
  DepartureRecord,
  FencingRecord,
  Override,
  TicketRecord,
} from "../model/cluster/cib.ts";
import { newNodes, presentMessage, presentNodes } from "./away-nodes.ts";
import { byNodeAndName, carriedOver, storedName } from "./carried-state.ts";
import { keptHistory } from "./kept-history.ts";
import { historyBefore, withVerdict } from "./watched-versions.ts";

/**
 * The replicated state machine. `applyCommand` is a pure function, so nodes that apply the same log have the
 * same CIB, byte for byte. Times come from the commands, never from a clock.
 *
 * The proposer validates definitions, because nodes of different releases must reach the same result here.
 * This file decides only matters that depend on the order of commands: compare-and-swap, replacement, removal
 * and limits.
 */

/** Fencing records kept; pending ones are never dropped. */
export const MAX_FENCING = 200;
/** The limit on permanent attributes. */
export const MAX_ATTRIBUTES = 5000;
/** Guards against a runaway script. */
export const MAX_OVERRIDES = 1000;

/** The CIB of a cluster in which nothing was ever committed. */
export function emptyCib(): Cib {
  return {
    index: 0,
    definition: undefined,
    history: [],
    overrides: [],
    fencing: [],
    tickets: [],
  };
}

export interface Applied {
  readonly cib: Cib;
  readonly result: CibResult;
}

/**
 * Applies the command at that log index. A refused command changes nothing but the index. An index
 * that was applied before changes nothing at all.
 */
export function applyCommand(cib: Cib, index: number, command: CibCommand): Applied {
  if (index <= cib.index) {
    return { cib, result: refusal("ALREADY_APPLIED", `index ${index} was applied before`) };
  }
  const { changes, result } = change(cib, index, command);
  return { cib: { ...cib, ...changes, index }, result };
}

interface Change {
  readonly changes: Partial<Cib>;
  readonly result: CibResult;
}

function change(cib: Cib, index: number, command: CibCommand): Change {
  switch (command.kind) {
    case "apply-definition":
      return applyDefinition(cib, index, command);
    case "judge-definition":
      return done(index, withVerdict(cib, command));
    case "set-override":
      return setOverride(cib, index, command.override);
    case "remove-overrides":
      return removeOverrides(cib, index, command.ids);
    case "record-fencing":
      return done(index, { fencing: recordFencing(cib.fencing, command.record) });
    case "set-ticket":
      return done(index, { tickets: setTicket(cib.tickets, command.ticket) });
    case "set-attribute":
      return setAttribute(cib, index, command);
    case "record-departure":
      return done(index, { departures: withDeparture(cib.departures ?? [], command.departure) });
    case "end-departure":
      return done(index, { departures: departuresBut(cib.departures ?? [], command.node) });
    case "nothing":
      return done(index, {});
    default:
      // A newer program's command: the same refusal on every node of this version.
      return refused("UNKNOWN_COMMAND", "this release does not know that command");
  }
}

function done(index: number, changes: Partial<Cib>, version?: number): Change {
  const result = version === undefined ? { ok: true, index } : { ok: true, index, version };
  return { changes, result: result as CibResult };
}

function refusal(code: string, message: string): CibResult {
  return { ok: false, code, message };
}

function refused(code: string, message: string): Change {
  return { changes: {}, result: refusal(code, message) };
}

type ApplyDefinition = Extract<CibCommand, { kind: "apply-definition" }>;

function applyDefinition(cib: Cib, index: number, command: ApplyDefinition): Change {
  const inForce = cib.definition?.version ?? 0;
  const { baseVersion, text, author, at, comment, nodes, carry } = command;
  if (baseVersion !== undefined && baseVersion !== inForce) {
    const message = `the definition changed in the meantime: version ${inForce} is in force, not ${baseVersion}`;
    return refused("VERSION_CONFLICT", message);
  }
  if (cib.definition !== undefined && cib.definition.text === text) {
    return done(index, {}, inForce); // Nothing changes, so there is nothing to remember.
  }
  const present = presentNodes(cib, nodes);
  if (present.length > 0) {
    return refused("NODE_PRESENT", presentMessage(present));
  }
  const version = inForce + 1;
  const definition: DefinitionVersion = {
    ...{ version, text, author, at },
    ...(comment === undefined ? {} : { comment }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(command.watch === undefined ? {} : { watch: command.watch }),
    ...(carry === undefined ? {} : { renames: carry.renames }),
  };
  const history = historyBefore(cib, text);
  const changes = { definition, history: keptHistory(history), ...newcomers(cib, command) };
  return done(index, { ...carriedOver(cib, carry), ...changes }, version);
}

/** A new node has run nothing before it joins: it is not suspected of hanging, and not fenced. */
function newcomers(cib: Cib, { nodes, at }: ApplyDefinition): Partial<Cib> {
  const added = newNodes(cib, nodes).map((node) => ({ node, incarnation: 0, at }));
  if (added.length === 0) return {};
  return { departures: added.reduce(withDeparture, cib.departures ?? []) };
}

function byId(a: { readonly id: string }, b: { readonly id: string }): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

function setOverride(cib: Cib, index: number, override: Override): Change {
  const others = cib.overrides.filter((other) => other.id !== override.id);
  if (others.length >= MAX_OVERRIDES) {
    return refused("TOO_MANY_OVERRIDES", `there are ${MAX_OVERRIDES} overrides already`);
  }
  return done(index, { overrides: [...others, override].sort(byId) });
}

/** Fails only if none of the ids exists, so that overlapping removals succeed. */
function removeOverrides(cib: Cib, index: number, ids: readonly string[]): Change {
  const overrides = cib.overrides.filter((override) => !ids.includes(override.id));
  if (overrides.length === cib.overrides.length && ids.length > 0) {
    return refused("UNKNOWN_OVERRIDE", `there is no override ${ids.join(", ")}`);
  }
  const removed = ids.filter((id) => cib.overrides.some((override) => override.id === id));
  return { changes: { overrides }, result: { ok: true, index, removed } };
}

/** Appends the record, or updates the one with the same id in place. */
function recordFencing(
  records: readonly FencingRecord[],
  record: FencingRecord,
): readonly FencingRecord[] {
  const known = records.some((other) => other.id === record.id);
  const all = known
    ? records.map((other) => (other.id === record.id ? record : other))
    : [...records, record];
  let surplus = all.length - MAX_FENCING;
  return all.filter((other) => {
    if (surplus <= 0 || other.outcome === "pending" || other === record) return true;
    surplus -= 1;
    return false;
  });
}

function setTicket(
  tickets: readonly TicketRecord[],
  ticket: TicketRecord,
): readonly TicketRecord[] {
  return [...tickets.filter((other) => other.id !== ticket.id), ticket].sort(byId);
}

type Departures = readonly DepartureRecord[];

function departuresBut(departures: Departures, node: string): Departures {
  return departures.filter((departure) => departure.node !== node);
}

/** One record for each node: the last time that it left. */
function withDeparture(departures: Departures, departure: DepartureRecord): Departures {
  const all = [...departuresBut(departures, departure.node), departure];
  return all.sort((a, b) => (a.node < b.node ? -1 : 1));
}

type SetAttribute = Extract<CibCommand, { kind: "set-attribute" }>;

function setAttribute(cib: Cib, index: number, command: SetAttribute): Change {
  const { node, value } = command;
  const name = storedName(cib, command.name);
  const all = cib.attributes ?? [];
  const others = all.filter((other) => other.node !== node || other.name !== name);
  if (value === undefined) {
    return others.length === all.length ? done(index, {}) : done(index, { attributes: others });
  }
  if (others.length >= MAX_ATTRIBUTES) {
    return refused("TOO_MANY_ATTRIBUTES", `there are ${MAX_ATTRIBUTES} attributes already`);
  }
  const record: AttributeRecord = node === undefined ? { name, value } : { node, name, value };
  return done(index, { attributes: [...others, record].sort(byNodeAndName) });
}
