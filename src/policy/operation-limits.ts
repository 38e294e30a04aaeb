import type { Millis } from "../core/units.ts";
import type { AgentName, PolicyDefinition } from "../model/definition/policy-definition.ts";
import type { Resource } from "./state/entities.ts";
import { finish } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { unpack } from "./unpack/unpack.ts";

/** How long one operation may take. */
export interface OperationLimit {
  readonly timeoutMs: Millis;
  /** No timeout is configured, so the agent's suggested timeout applies if it is longer. */
  readonly isDefault: boolean;
}

/** The time limits of a primitive's operations. */
export interface PrimitiveLimits {
  readonly agent: AgentName | undefined;
  readonly start: OperationLimit;
  readonly stop: OperationLimit;
  readonly promote: OperationLimit;
  /** The most frequent monitor, if any. */
  readonly monitor: (OperationLimit & { readonly intervalMs: Millis }) | undefined;
  readonly isClone: boolean;
  readonly isPromotable: boolean;
  /** After its node is lost, the resource starts only once that node is fenced. */
  readonly needsFencing: boolean;
}

/** The cache relies on the active definition remaining the same object. */
const known = new WeakMap<PolicyDefinition, ReadonlyMap<string, PrimitiveLimits>>();

/** Returns the limits by primitive id. */
export function operationLimits(policy: PolicyDefinition): ReadonlyMap<string, PrimitiveLimits> {
  const before = known.get(policy);
  if (before !== undefined) return before;
  const ws = new WorkingSet(policy, { quorate: true, nodes: [], tickets: [] }, 0);
  finish(unpack(ws));
  const limits = new Map<string, PrimitiveLimits>();
  for (const resource of ws.resourceById.values()) {
    if (resource.variant !== "primitive" || limits.has(resource.baseId)) continue;
    limits.set(resource.baseId, limitsOf(ws, resource));
  }
  known.set(policy, limits);
  return limits;
}

function limitsOf(ws: WorkingSet, resource: Resource): PrimitiveLimits {
  const limit = (operation: string, intervalMs = 0): OperationLimit => {
    const config = ws.services.operationConfig(resource, operation, intervalMs);
    return { timeoutMs: config.timeoutMs, isDefault: config.isTimeoutDefault };
  };
  const intervals = resource.config.operations
    .filter(({ name, intervalMs, enabled }) => name === "monitor" && intervalMs > 0 && enabled)
    .map(({ intervalMs }) => intervalMs);
  const intervalMs = Math.min(...intervals);
  const clone = cloneAround(resource);
  return {
    agent: resource.config.agent,
    start: limit("start"),
    stop: limit("stop"),
    promote: limit("promote"),
    monitor: intervals.length === 0 ? undefined : { intervalMs, ...limit("monitor", intervalMs) },
    isClone: clone !== undefined,
    isPromotable: clone?.cloneConfig.isPromotable === true,
    needsFencing: resource.config.needsFencing,
  };
}

function cloneAround(resource: Resource): Resource | undefined {
  for (let up = resource.parent; up !== undefined; up = up.parent) {
    if (up.variant === "clone" || up.variant === "bundle") return up;
  }
  return undefined;
}
