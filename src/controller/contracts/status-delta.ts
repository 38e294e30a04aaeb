import type { AgentTimeouts, LocalStatus } from "../../model/agents/operation.ts";
import type { ResourceHistory } from "../../model/cluster/cluster-status.ts";
import type { ServiceStanding } from "../../model/network/service-health.ts";

/** What changed in a node's status from one revision to the next. */
export interface StatusDelta {
  readonly node: string;
  readonly incarnation: number;
  readonly fromRevision: number;
  readonly revision: number;
  /** Changed or new attributes; null: removed. */
  readonly attributes: Readonly<Record<string, string | null>>;
  /** Histories that changed or are new. */
  readonly history: readonly ResourceHistory[];
  readonly forgotten: readonly string[];
  readonly inFlight: readonly string[];
  /** All of them, where an agent has told its own. */
  readonly timeouts?: AgentTimeouts;
  /** Services whose servers stand otherwise than before. */
  readonly services?: readonly ServiceStanding[];
  /** The names of all services in their order, where one has come or gone. */
  readonly serviceNames?: readonly string[];
}

/** Whether a plan could be another one for it: servers count by attributes of the node alone. */
export function concernsPlan({ services, history, forgotten, timeouts }: StatusDelta): boolean {
  const isOfServers = services !== undefined && timeouts === undefined;
  return !isOfServers || history.length > 0 || forgotten.length > 0;
}

/** Compares by identity: an LRM keeps the object of a history that did not change. */
export function statusDelta(from: LocalStatus, to: LocalStatus): StatusDelta {
  const before = from.history;
  const history: ResourceHistory[] = [];
  const forgotten: string[] = [];
  // Both are in the order of their names.
  let at = 0;
  for (const entry of to.history) {
    if (before[at] === entry) {
      at++;
      continue;
    }
    for (; at < before.length && before[at]!.resource < entry.resource; at++) {
      forgotten.push(before[at]!.resource);
    }
    if (before[at] !== entry) history.push(entry);
    if (before[at]?.resource === entry.resource) at++;
  }
  forgotten.push(...before.slice(at).map(({ resource }) => resource));
  return {
    node: to.node,
    incarnation: to.incarnation,
    fromRevision: from.revision,
    revision: to.revision,
    attributes: attributesDelta(from.attributes, to.attributes),
    history,
    forgotten,
    inFlight: to.inFlight,
    ...(to.timeouts === undefined || to.timeouts === from.timeouts
      ? {}
      : { timeouts: to.timeouts }),
    ...servicesDelta(from.services, to.services),
  };
}

function attributesDelta(
  from: LocalStatus["attributes"],
  to: LocalStatus["attributes"],
): StatusDelta["attributes"] {
  const attributes: Record<string, string | null> = {};
  if (from === to) return attributes;
  for (const [name, value] of Object.entries(to)) {
    if (from[name] !== value) attributes[name] = value;
  }
  for (const name of Object.keys(from)) {
    if (!(name in to)) attributes[name] = null;
  }
  return attributes;
}

type Services = readonly ServiceStanding[];

function servicesDelta(
  from: Services = [],
  to: Services = [],
): Pick<StatusDelta, "services" | "serviceNames"> {
  if (from === to) return {};
  const before = new Set(from);
  const services = to.filter((each) => !before.has(each));
  const names = (all: Services) => all.map(({ name }) => name);
  const isSameList = names(from).join(" ") === names(to).join(" ");
  return {
    ...(services.length === 0 ? {} : { services }),
    ...(isSameList ? {} : { serviceNames: names(to) }),
  };
}

function changedServices(
  from: Services = [],
  { services = [], serviceNames = from.map(({ name }) => name) }: StatusDelta,
): Services {
  const known = new Map([...from, ...services].map((each) => [each.name, each]));
  return serviceNames.flatMap((name) => known.get(name) ?? []);
}

/**
 * Applies a delta; undefined if it does not follow on `from` (the whole status must be asked for). The
 * outcome is what the whole status would be, order and all: whoever coordinates plans from the same.
 */
export function applyDelta(from: LocalStatus, delta: StatusDelta): LocalStatus | undefined {
  if (from.incarnation !== delta.incarnation || from.revision !== delta.fromRevision) {
    return undefined;
  }
  const timeouts = delta.timeouts ?? from.timeouts;
  const services = changedServices(from.services, delta);
  return {
    node: from.node,
    incarnation: from.incarnation,
    revision: delta.revision,
    attributes: changedAttributes(from.attributes, delta.attributes),
    history: changedHistory(from.history, delta),
    inFlight: delta.inFlight,
    ...(timeouts === undefined ? {} : { timeouts }),
    ...(services.length === 0 ? {} : { services }),
    ...(from.features === undefined ? {} : { features: from.features }),
  };
}

function changedAttributes(
  from: LocalStatus["attributes"],
  changes: StatusDelta["attributes"],
): LocalStatus["attributes"] {
  const changed = Object.entries(changes);
  if (changed.length === 0) return from;
  const attributes: Record<string, string> = { ...from };
  for (const [name, value] of changed) {
    if (value === null) delete attributes[name];
    else attributes[name] = value;
  }
  return Object.fromEntries(Object.entries(attributes).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** In the order of their names. Of hundreds, one has changed as a rule. */
function changedHistory(
  from: readonly ResourceHistory[],
  delta: StatusDelta,
): readonly ResourceHistory[] {
  const gone = new Set(delta.forgotten);
  const history = gone.size === 0 ? [...from] : from.filter(({ resource }) => !gone.has(resource));
  for (const entry of delta.history) {
    const at = placeOf(entry.resource, history);
    history.splice(at, history[at]?.resource === entry.resource ? 1 : 0, entry);
  }
  return history;
}

/** Of the histories of a status, which are in the order of their names. */
export function historyOf(
  resource: string,
  history: readonly ResourceHistory[],
): ResourceHistory | undefined {
  const found = history[placeOf(resource, history)];
  return found?.resource === resource ? found : undefined;
}

/** Where that resource is, or belongs. */
function placeOf(resource: string, history: readonly ResourceHistory[]): number {
  let low = 0;
  let high = history.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (history[middle]!.resource < resource) low = middle + 1;
    else high = middle;
  }
  return low;
}
