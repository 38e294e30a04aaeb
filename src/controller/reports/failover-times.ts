import type { Millis } from "../../core/units.ts";
import { levelsFor, timeNeeded } from "../../fencing/device-use.ts";
import { timeoutOf } from "../../lrm/advertised-timeouts.ts";
import type { AgentTimeouts } from "../../model/agents/operation.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type {
  FailoverPart,
  FailoverTime,
  FailoverTimes,
} from "../../model/reports/status-report.ts";
import { operationLimits, type PrimitiveLimits } from "../../policy/operation-limits.ts";
import { startOrder } from "../../policy/ordering/start-order.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { watchdogWait, withAgentFacts } from "../settings/fencer-settings.ts";
import { fencingTimeout } from "../settings/fencing-priority.ts";
import { releaseDelayMs } from "../settings/release-delay.ts";

/** Measurements from the running cluster. There are none when a file is checked offline. */
export interface MeasuredTimes {
  /** The longest successful run of each operation, by `OPERATION RESOURCE`. */
  readonly operations: ReadonlyMap<string, Millis>;
  /** The longest fencing that succeeded. */
  readonly fencingMs?: Millis;
  /** The timeouts that agents advertise. */
  readonly timeouts?: AgentTimeouts;
}

export const UNMEASURED: MeasuredTimes = { operations: new Map() };

/** A node counts as lost after three intervals and a skew of one at most (`detector-timing.ts`). */
const DETECTION_INTERVALS = 4;

type Span = Pick<FailoverPart, "ms" | "isMeasured">;

const NOTHING: Span = { ms: 0, isMeasured: true };

/**
 * Estimates the outage of each resource, by its id in the definition:
 *
 *     node lost   detection, grace period and fencing if they apply, start of it and its prerequisites
 *     failed      interval and duration of its monitor, stop of it and its dependents, start
 *
 * Measured times are used if available, otherwise timeouts. Clones that are not promotable are omitted, because
 * their other instances keep serving.
 */
export function failoverTimes(
  definition: Definition,
  measured: MeasuredTimes,
): ReadonlyMap<string, FailoverTimes> {
  const limits = operationLimits(definition.policy);
  const { quick, graceMs } = quickness(definition);
  const order = startOrder(definition.policy);
  const spanOf = (id: string, operation: "start" | "stop" | "promote"): Span =>
    operationSpan(id, operation, limits.get(id), measured);
  const starts = longestChain(order.before, (id) => spanOf(id, "start"));
  const stops = longestChain(order.after, (id) => spanOf(id, "stop"));
  const found = new Map<string, FailoverTimes>();
  for (const [id, limit] of limits) {
    if (limit.isClone && !limit.isPromotable) continue;
    const promotes = limit.isPromotable ? spanOf(id, "promote") : undefined;
    const nodeLost = {
      detection: { ms: detectionTime(definition) },
      grace: { ms: quick.has(id) ? 0 : graceMs },
      fencing: fencingSpan(definition, limit, measured),
      start: promotes ?? starts(id),
    };
    const failed = limit.monitor && {
      detection: monitorSpan(id, limit.monitor, measured),
      stop: stops(id),
      start: promotes ?? spanOf(id, "start"),
    };
    found.set(id, {
      nodeLost: timeOf(nodeLost),
      ...(failed === undefined ? {} : { failed: timeOf(failed) }),
    });
  }
  return found;
}

/** The outages if every step takes its whole timeout. `timeouts`: those that the agents advertise. */
export function worstFailoverTimes(
  definition: Definition,
  timeouts: AgentTimeouts = {},
): ReadonlyMap<string, FailoverTimes> {
  return failoverTimes(definition, { ...UNMEASURED, timeouts });
}

function timeOf(spans: Partial<Record<FailoverPart["part"], Span>>): FailoverTime {
  const parts = (["detection", "grace", "fencing", "stop", "start"] as const).flatMap((part) => {
    const span = spans[part];
    if (span === undefined || span.ms === 0) return [];
    return [{ part, ms: span.ms, ...(span.isMeasured ? { isMeasured: true as const } : {}) }];
  });
  const largest = parts.toSorted((a, b) => b.ms - a.ms)[0]?.part ?? "detection";
  return { ms: parts.reduce((total, { ms }) => total + ms, 0), largest, parts };
}

function operationSpan(
  id: string,
  operation: "start" | "stop" | "promote",
  limit: PrimitiveLimits | undefined,
  { operations, timeouts }: MeasuredTimes,
): Span {
  const ms = operations.get(`${operation} ${id}`);
  if (ms !== undefined) return { ms, isMeasured: true };
  if (limit === undefined) return NOTHING;
  const { timeoutMs, isDefault } = limit[operation];
  const asked = limit.agent && isDefault ? timeoutOf(timeouts, limit.agent, operation) : undefined;
  return { ms: Math.max(timeoutMs, asked ?? 0) };
}

/** In the worst case, the resource fails right after a monitor and the next monitor takes its full time. */
function monitorSpan(
  id: string,
  { intervalMs, timeoutMs }: NonNullable<PrimitiveLimits["monitor"]>,
  { operations }: MeasuredTimes,
): Span {
  return { ms: intervalMs + (operations.get(`monitor ${id}`) ?? timeoutMs) };
}

function detectionTime(definition: Definition): Millis {
  const { messaging, choices } = definition;
  const { fencingEnabled, harmlessTwice, noQuorumPolicy } = choices;
  const givesTime = !fencingEnabled && !harmlessTwice && noQuorumPolicy !== "freeze";
  // Without fencing the lost node gets time to release its resources (`release-waits.ts`).
  const releaseMs = givesTime ? releaseDelayMs(definition) : 0;
  return Math.round(DETECTION_INTERVALS * messaging.advertIntervalMs + releaseMs);
}

function fencingSpan(
  definition: Definition,
  { needsFencing }: PrimitiveLimits,
  { fencingMs }: MeasuredTimes,
): Span {
  if (!definition.choices.fencingEnabled || !needsFencing) return NOTHING;
  if (fencingMs !== undefined) return { ms: fencingMs, isMeasured: true };
  const { devices } = definition.fencing;
  // With fencing enabled, a definition without devices always has a watchdog.
  if (devices.length === 0) return { ms: watchdogWait(definition) };
  const ms = levelTotals.get(definition) ?? longestLevels(definition);
  levelTotals.set(definition, ms);
  return { ms };
}

/** A cache, since every resource asks. */
const levelTotals = new WeakMap<Definition, Millis>();

/** The time for all topology levels of the slowest node. */
function longestLevels(definition: Definition): Millis {
  const settings = withAgentFacts({ definition }, { agentFacts: new Map() });
  const totals = settings.nodes.map((name) =>
    levelsFor(settings, name)
      .map((level) => Math.max(0, ...level.map(({ device }) => timeNeeded(device, "off"))))
      .reduce((total, each) => total + each, 0),
  );
  return Math.max(fencingTimeout(definition), ...totals);
}

/** Returns a function for the time of a resource plus that of the longest chain that it waits for. */
function longestChain(
  waitsFor: ReadonlyMap<string, ReadonlySet<string>>,
  own: (id: string) => Span,
): (id: string) => Span {
  const known = new Map<string, Span>();
  const chain = (id: string): Span => {
    const before = known.get(id);
    if (before !== undefined) return before;
    // This ends the recursion if the orderings form a cycle.
    known.set(id, NOTHING);
    const longest = [...(waitsFor.get(id) ?? [])]
      .map(chain)
      .reduce((most, each) => (each.ms > most.ms ? each : most), NOTHING);
    const { ms, isMeasured } = own(id);
    const isKnown = isMeasured === true && longest.isMeasured === true;
    const span = { ms: ms + longest.ms, ...(isKnown ? { isMeasured: true as const } : {}) };
    known.set(id, span);
    return span;
  };
  return chain;
}
