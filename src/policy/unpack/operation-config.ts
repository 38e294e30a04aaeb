import { parseDateTime } from "../rules/date-time.ts";
import type { RuleInput } from "../rules/evaluate.ts";
import { parseInterval } from "../rules/interval.ts";
import { mergeSets } from "../rules/merge-sets.ts";
import type { Resource } from "../state/entities.ts";
import type { ConfiguredOperation, OperationConfig } from "../state/history-entries.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { ruleInput } from "./rule-input.ts";

type OnFail = OperationConfig["onFail"];

/**
 * Computes the effective settings of operations from their attributes, their meta attributes and
 * the defaults (Pacemaker Explained, "Resource Operations"). Results are cached.
 */
export class OperationConfigs {
  readonly #ws: WorkingSet;
  readonly #cache = new Map<Resource, Map<string, OperationConfig>>();

  constructor(ws: WorkingSet) {
    this.#ws = ws;
  }

  config(resource: Resource, operation: string, intervalMs: number): OperationConfig {
    let ofResource = this.#cache.get(resource);
    if (ofResource === undefined) {
      ofResource = new Map();
      this.#cache.set(resource, ofResource);
    }
    const key = `${operation}_${intervalMs}`;
    const cached = ofResource.get(key);
    if (cached !== undefined) return cached;
    const config = makeConfig(this.#ws, resource, operation, intervalMs);
    ofResource.set(key, config);
    return config;
  }
}

function makeConfig(
  ws: WorkingSet,
  resource: Resource,
  operation: string,
  intervalMs: number,
): OperationConfig {
  const { config } = resource;
  const source = findOperation(config, operation, intervalMs);
  const { meta, isTimeoutDefault } = operationMeta(ws, resource, operation, intervalMs, source);
  const onFail = parseOnFail(ws, resource, operation, intervalMs, meta.get("on-fail"));
  return {
    source,
    requires: requirement(config, operation),
    onFail,
    failRole: roleAfterFailure(config, operation, onFail),
    timeoutMs: Number(meta.get("timeout")),
    isTimeoutDefault,
    startDelayMs: Number(meta.get("start-delay") ?? 0),
    meta,
  };
}

/** Finds a configured operation, even if disabled. Both migration steps fall back to `migrate`. */
export function findOperation(
  config: ResourceConfig,
  name: string,
  intervalMs: number,
): ConfiguredOperation | undefined {
  const exact = config.operations.find(
    (each) => each.name === name && each.intervalMs === intervalMs,
  );
  if (exact !== undefined || !/^migrate_(to|from)$/.test(name)) return exact;
  return config.operations.find((each) => each.name === "migrate" && each.intervalMs === 0);
}

/** All options of the operation, with interval, timeout and start-delay in milliseconds. */
function operationMeta(
  ws: WorkingSet,
  resource: Resource,
  name: string,
  intervalMs: number,
  source: ConfiguredOperation | undefined,
): { readonly meta: Map<string, string>; readonly isTimeoutDefault: boolean } {
  const { config } = resource;
  const operation = { name, intervalMs };
  const input = ruleInput(
    ws,
    config.agent === undefined ? { operation } : { operation, agent: config.agent },
  );
  const meta = new Map<string, string>();
  if (source !== undefined) explicitMeta(meta, source, input);
  if (name === "monitor" && intervalMs === 0 && !meta.has("timeout")) {
    const timeout = mostFrequentMonitor(config)?.options.get("timeout");
    if (timeout !== undefined) meta.set("timeout", timeout);
  }
  mergeSets(meta, ws.definition.operationDefaults, input);
  if (intervalMs > 0) meta.set("interval", String(intervalMs));
  else meta.delete("interval");
  const timeout = fenceTimeout(config, name, intervalMs) ?? meta.get("timeout");
  const timeoutMs = parseInterval(timeout) ?? 0;
  meta.set("timeout", String(timeoutMs > 0 ? timeoutMs : ws.options.defaultActionTimeoutMs));
  validateOnFail(ws, resource, name, source, meta);
  startDelay(ws, meta, intervalMs);
  return { meta, isTimeoutDefault: timeoutMs <= 0 };
}

function explicitMeta(
  meta: Map<string, string>,
  source: ConfiguredOperation,
  input: RuleInput,
): void {
  mergeSets(meta, source.meta, input);
  for (const [name, value] of source.options) meta.set(name, value);
  meta.set("name", source.name);
}

/** A probe inherits the timeout of this monitor. */
function mostFrequentMonitor(config: ResourceConfig): ConfiguredOperation | undefined {
  let found: ConfiguredOperation | undefined;
  for (const each of config.operations) {
    if (each.name !== "monitor" || each.intervalMs === 0 || !each.enabled) continue;
    if (found === undefined || each.intervalMs < found.intervalMs) found = each;
  }
  return found;
}

/** Starting or probing a fence device runs its monitor, so the monitor's timeout applies. */
function fenceTimeout(
  config: ResourceConfig,
  name: string,
  intervalMs: number,
): string | undefined {
  if (!config.isFenceDevice) return undefined;
  const asks = name === "start" || (name === "monitor" && intervalMs === 0);
  return asks ? config.params.get("pcmk_monitor_timeout") : undefined;
}

function startDelay(ws: WorkingSet, meta: Map<string, string>, intervalMs: number): void {
  const delay = meta.get("start-delay");
  if (delay !== undefined) {
    meta.set("start-delay", String(parseInterval(delay) ?? 0));
    return;
  }
  const originText = meta.get("interval-origin");
  const origin = originText === undefined ? undefined : parseDateTime(originText, ws.timeZone);
  const interval = Math.ceil(intervalMs / 1000);
  if (origin === undefined || interval === 0) return;
  const since = (Math.floor(ws.nowSeconds) - origin) % interval;
  const wait = (since <= 0 ? 0 : interval) - since;
  meta.set("start-delay", String(wait * 1000));
}

/** Removes an on-fail that makes no sense for the operation; finds the one a demote inherits. */
function validateOnFail(
  ws: WorkingSet,
  resource: Resource,
  name: string,
  source: ConfiguredOperation | undefined,
  meta: Map<string, string>,
): void {
  const value = meta.get("on-fail")?.toLowerCase();
  if (name === "stop" && /^(standby|demote|stop)$/.test(value ?? "")) {
    refuseOnFail(ws, resource, name, meta);
  } else if (name === "demote" && value === undefined) {
    const inherited = promotedMonitorOnFail(resource.config);
    if (inherited !== undefined) meta.set("on-fail", inherited);
  } else if (name === "lrm_delete") {
    meta.set("on-fail", "ignore");
  } else if (value === "demote" && source?.name !== "promote") {
    const promoted = source?.name === "monitor" && source.role === ROLE.promoted;
    if (!promoted || source.intervalMs === 0) refuseOnFail(ws, resource, name, meta);
  }
}

function refuseOnFail(
  ws: WorkingSet,
  resource: Resource,
  name: string,
  meta: Map<string, string>,
): void {
  const message = `on-fail=${meta.get("on-fail")} is not possible for ${name} of ${resource.id}`;
  ws.notice("error", "bad-on-fail", message);
  meta.delete("on-fail");
}

function promotedMonitorOnFail(config: ResourceConfig): string | undefined {
  let found: string | undefined;
  for (const each of config.operations) {
    const value = each.options.get("on-fail");
    if (value === undefined || value.toLowerCase() === "demote") continue;
    const counts = each.name === "monitor" && each.role === ROLE.promoted;
    if (counts && each.intervalMs > 0 && each.enabled) found = value;
  }
  return found;
}

const ON_FAIL: Readonly<Record<string, OnFail>> = {
  block: "block",
  standby: "standby",
  ignore: "ignore",
  nothing: "ignore",
  migrate: "ban",
  stop: "stop",
  restart: "restart",
  demote: "demote",
};

function parseOnFail(
  ws: WorkingSet,
  resource: Resource,
  name: string,
  intervalMs: number,
  text: string | undefined,
): OnFail {
  const value = text?.toLowerCase();
  const explicit = explicitOnFail(ws, resource, value);
  const resetsRemote = needsRemoteReset(ws, resource, name, intervalMs);
  if (explicit !== undefined && (!resetsRemote || resource.managed)) return explicit;
  if (resource.container !== undefined) return "restart-container";
  if (resetsRemote) return resource.managed ? "reset-remote" : "stop";
  if (name === "stop") return ws.options.fencingEnabled ? "fence" : "block";
  return "restart";
}

function explicitOnFail(
  ws: WorkingSet,
  resource: Resource,
  value: string | undefined,
): OnFail | undefined {
  if (value === undefined) return undefined;
  if (value === "fence") return ws.options.fencingEnabled ? "fence" : "stop";
  if (value === "restart-container") {
    return resource.container === undefined ? undefined : "restart-container";
  }
  return Object.hasOwn(ON_FAIL, value) ? ON_FAIL[value] : undefined;
}

/** Losing an established connection to a remote node leaves that node unwatched. */
function needsRemoteReset(
  ws: WorkingSet,
  resource: Resource,
  name: string,
  intervalMs: number,
): boolean {
  if (!resource.config.isRemoteConnection) return false;
  const node = ws.nodeByName.get(resource.id);
  const isProbe = name === "monitor" && intervalMs === 0;
  return node?.kind === "remote" && !isProbe && name !== "start";
}

function roleAfterFailure(config: ResourceConfig, name: string, onFail: OnFail): RoleRank {
  if (onFail === "stop") return ROLE.stopped;
  if (onFail === "reset-remote" && config.remoteReconnectMs > 0) return ROLE.stopped;
  return name === "promote" ? ROLE.unpromoted : ROLE.started;
}

function requirement(config: ResourceConfig, name: string): OperationConfig["requires"] {
  if (name !== "start" && name !== "promote") return "nothing";
  if (config.needsFencing) return "fencing";
  return config.needsQuorum ? "quorum" : "nothing";
}
