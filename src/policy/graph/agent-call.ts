import type { PlanAction } from "../../model/reports/plan.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import type { OperationConfig } from "../state/history-entries.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** A mutable version of a type, for building a value field by field. */
export type Draft<T> = { -readonly [K in keyof T]: T[K] };

/** The configuration of an operation and the meta attributes passed to its agent. */
interface Operation {
  readonly resource: Resource;
  readonly task: string;
  readonly intervalMs: number;
  readonly config: OperationConfig;
  readonly meta: Readonly<Record<string, string>>;
}

/**
 * Supplies the agent name, parameters and meta attributes of actions. Thousands of probes have the
 * same values, so each object is created once and shared.
 */
export class AgentCalls {
  readonly #ws: WorkingSet;
  readonly #objects = new WeakMap<ReadonlyMap<string, string>, Readonly<Record<string, string>>>();

  #last: Operation | undefined;

  constructor(ws: WorkingSet) {
    this.#ws = ws;
  }

  #objectOf(map: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
    let object = this.#objects.get(map);
    if (!object) {
      object = Object.fromEntries(map);
      this.#objects.set(map, object);
    }
    return object;
  }

  /** Adds to a planned action everything that the executor needs beyond the bare operation. */
  describe(planned: Draft<PlanAction>, action: Action, resource: Resource): void {
    const { services } = this.#ws;
    const task = action.cancelTask ?? action.task;
    const { config, meta } = this.#operation(resource, task, action.intervalMs);
    if (resource.config.agent) planned.agent = resource.config.agent;
    if (action.node === undefined) {
      planned.params = this.#objectOf(services.paramsOn(resource, undefined));
    } else {
      const call = services.callOn(resource, action.node, task, action.intervalMs);
      planned.params = this.#objectOf(call.params);
      if (call.ownParams !== undefined) planned.ownParams = call.ownParams;
      planned.digest = call.digest;
    }
    const address = resource.config.externalIp;
    if (address !== undefined) planned.params = { ...planned.params, pcmk_external_ip: address };
    const guest = guestMeta(action, resource.config);
    planned.meta = action.meta || guest ? { ...meta, ...action.meta, ...guest } : meta;
    planned.timeoutMs = config.timeoutMs;
    if (config.isTimeoutDefault) planned.isTimeoutDefault = true;
    planned.onFail = config.onFail;
  }

  /** Caches the last result, because the probes of one resource are consecutive. */
  #operation(resource: Resource, task: string, intervalMs: number): Operation {
    const last = this.#last;
    if (last?.resource === resource && last.task === task && last.intervalMs === intervalMs) {
      return last;
    }
    const config = this.#ws.services.operationConfig(resource, task, intervalMs);
    const meta = { ...this.#objectOf(config.meta), ...instanceMeta(resource) };
    this.#last = { resource, task, intervalMs, config, meta };
    return this.#last;
  }
}

/**
 * Meta attributes that describe a resource's position in the cluster to its agent, named without
 * the prefix `CRM_meta_` (pcmk_graph_producer.c, `add_action_attributes`).
 */

type Values = Record<string, string>;

/** Returns the attributes common to all operations of a resource (Pacemaker's `add_graph_meta`). */
export function instanceMeta(resource: Resource): Readonly<Values> {
  const values: Values = {};
  if (resource.instance !== undefined) values["clone"] = String(resource.instance);
  const remoteNode = resource.config.guestName;
  if (remoteNode !== undefined) values["remote_node"] = remoteNode;
  for (let each: Resource | undefined = resource; each !== undefined; each = each.parent) {
    if (each.container !== undefined) values["container"] = each.container.id;
    if (each.variant === "clone") Object.assign(values, cloneMeta(each));
  }
  return values;
}

function cloneMeta(clone: Resource): Values {
  const { cloneConfig } = clone;
  const values: Values = {
    globally_unique: String(cloneConfig.isUnique),
    notify: String(clone.config.notify),
    clone_max: String(cloneConfig.max),
    clone_node_max: String(cloneConfig.maxPerNode),
  };
  if (!cloneConfig.isPromotable) return values;
  // Agents from before OCF 1.1 know the old names only.
  for (const role of ["promoted", "master"]) {
    values[`${role}_max`] = String(cloneConfig.promotedMax);
    values[`${role}_node_max`] = String(cloneConfig.promotedMaxPerNode);
  }
  return values;
}

const DOWN: ReadonlySet<string> = new Set(["stop", "demote"]);
const UP: ReadonlySet<string> = new Set(["start", "monitor", "promote"]);

/** Names the physical host of an operation in a guest or bundle (`pcmk__add_guest_meta_to_xml`). */
function guestMeta(action: Action, config: ResourceConfig): Readonly<Values> | undefined {
  const container = action.node?.connection?.container;
  if (container === undefined) return undefined;
  const task = action.task === "notify" ? (action.meta?.["notify_operation"] ?? "") : action.task;
  let host: Node | undefined;
  if (DOWN.has(task)) host = container.found.runningOn[0];
  else if (UP.has(task)) host = container.assignment.node;
  if (host === undefined) return undefined;
  const target = config.attributeTarget;
  return {
    physical_host: host.name,
    ...(target === undefined ? {} : { container_attribute_target: target }),
  };
}
