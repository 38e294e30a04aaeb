import { HOST_WARNINGS } from "../../health/host-warnings.ts";
import { reportAttribute } from "../../model/agents/agent-report.ts";
import type { AgentTimeouts, LocalStatus, OwnOperation } from "../../model/agents/operation.ts";
import type { ResourceHistory, StartedAs } from "../../model/cluster/cluster-status.ts";
import type { ServiceStatus } from "../../model/network/service-health.ts";

/** The difference between two revisions of a node's status. */
export interface StatusDelta {
  readonly node: string;
  readonly incarnation: number;
  readonly fromRevision: number;
  readonly revision: number;
  /** Changed or new attributes; null if removed. */
  readonly attributes: Readonly<Record<string, string | null>>;
  /** Histories that changed or are new. */
  readonly history: readonly ResourceHistory[];
  readonly forgotten: readonly string[];
  readonly inFlight: readonly string[];
  /** The complete list, unless it is empty. */
  readonly unprobed?: readonly StartedAs[];
  /** The complete list, unless it is empty. */
  readonly ownWork?: readonly OwnOperation[];
  /** Present if it changed. */
  readonly checksVersion?: number;
  /** The complete agent timeouts, if they changed. */
  readonly timeouts?: AgentTimeouts;
  /** The services in which the state of a server changed. */
  readonly services?: readonly ServiceStatus[];
  /** The names of all services in order, if the list changed. */
  readonly serviceNames?: readonly string[];
}

/** Whether a delta can change the plan. Servers affect it only through node attributes. */
export function concernsPlan(delta: StatusDelta): boolean {
  // Only an agent's report has changed.
  if (delta.revision === delta.fromRevision) return false;
  const { services, history, forgotten, timeouts } = delta;
  const isOfServers = services !== undefined && timeouts === undefined;
  return !isOfServers || history.length > 0 || forgotten.length > 0;
}

/** Whether a delta can begin or end an outage without causing a plan. */
export function concernsHealth({ services, attributes }: StatusDelta): boolean {
  const isProblem = (name: string): boolean =>
    name === HOST_WARNINGS || name.startsWith(reportAttribute("problem", ""));
  return services !== undefined || Object.keys(attributes).some(isProblem);
}

/** Compares by identity: an LRM keeps the object of a history that did not change. */
export function statusDelta(from: LocalStatus, to: LocalStatus): StatusDelta {
  const before = from.history;
  const history: ResourceHistory[] = [];
  const forgotten: string[] = [];
  // Both lists are sorted by resource name.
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
    ...(to.unprobed && { unprobed: to.unprobed }),
    ...(to.ownWork && { ownWork: to.ownWork }),
    ...(to.checksVersion !== from.checksVersion && { checksVersion: to.checksVersion ?? 0 }),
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

type Services = readonly ServiceStatus[];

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
 * Applies a delta. Returns undefined if it is not based on `from`; the full status is then needed.
 * The result equals the full status, including its order, so all coordinators plan from the same
 * input.
 */
export function applyDelta(from: LocalStatus, delta: StatusDelta): LocalStatus | undefined {
  if (from.incarnation !== delta.incarnation || from.revision !== delta.fromRevision) {
    return undefined;
  }
  const timeouts = delta.timeouts ?? from.timeouts;
  const checksVersion = delta.checksVersion ?? from.checksVersion;
  const services = changedServices(from.services, delta);
  return {
    node: from.node,
    incarnation: from.incarnation,
    revision: delta.revision,
    attributes: changedAttributes(from.attributes, delta.attributes),
    history: changedHistory(from.history, delta),
    inFlight: delta.inFlight,
    ...(delta.unprobed && { unprobed: delta.unprobed }),
    ...(delta.ownWork && { ownWork: delta.ownWork }),
    ...(checksVersion === undefined ? {} : { checksVersion }),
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

/** Updates the sorted list by insertion, since usually one of hundreds of entries has changed. */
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

/** Finds the history of a resource in a list sorted by resource name. */
export function historyOf(
  resource: string,
  history: readonly ResourceHistory[],
): ResourceHistory | undefined {
  const found = history[placeOf(resource, history)];
  return found?.resource === resource ? found : undefined;
}

/** Returns the index or insertion point of a resource. */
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
