import { isTrue } from "../../core/written-boolean.ts";
import { failbackDelay } from "../../model/definition/failback.ts";
import { INFINITY_SCORE, parseLooseScore } from "../../model/definition/score.ts";
import { parseInterval } from "../rules/interval.ts";
import type { Resource } from "../state/entities.ts";
import type { MultipleActive, ResourceConfig } from "../state/resource-config.ts";
import { isCollective, outermost, topOf } from "../state/resource-state.ts";
import { parseRole, ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { countOr } from "./counts.ts";
import { isRemoteAgent } from "./remote-nodes.ts";

/** Parses the meta attributes that all variants share. */
export function applyMeta(ws: WorkingSet, resource: Resource): void {
  const { config } = resource;
  const { meta } = config;
  resource.assignment.priority = scoreMeta(ws, resource, "priority", 0);
  config.stickiness = scoreMeta(ws, resource, "resource-stickiness", 0);
  applyFailback(ws, resource);
  config.migrationThreshold = migrationThreshold(ws, resource);
  config.critical = isTrue(meta.get("critical") ?? "true");
  config.notify = isTrue(meta.get("notify"));
  config.multipleActive = multipleActive(ws, resource);
  config.failureTimeoutMs = parseInterval(meta.get("failure-timeout")) ?? 0;
  config.containerId = meta.get("container");
  config.restartType = meta.get("restart-type")?.toLowerCase() === "restart" ? "restart" : "ignore";
  config.attributeTarget = meta.get("container-attribute-target");
  config.guestName = meta.get("remote-node");
  config.externalIp = meta.get("external-ip");
  config.providesUnfencing = meta.get("provides") === "unfencing";
  config.allowUnhealthyNodes = isTrue(meta.get("allow-unhealthy-nodes"));
  config.isColocatedGroup = isTrue(meta.get("collocated") ?? "true");
  if (resource.variant === "group" && ws.definition.keepsGroupOrder !== true)
    config.isOrderedGroup = isTrue(meta.get("ordered") ?? "true");
  applyManaged(ws, resource);
  applyUniqueness(resource);
  applyRemote(config);
  config.isFenceDevice = config.agent?.class === "stonith";
  if (config.isFenceDevice) ws.haveFenceDevice = true;
  applyRequires(ws, resource, meta.get("requires"));
  config.targetRole = targetRole(ws, resource);
  resource.assignment.nextRole = config.targetRole ?? ROLE.unknown;
}

/** `clone-min`, whose default depends on the order constraint. */
export function cloneMinOf({ meta }: ResourceConfig, fallback: number): number {
  return countOr(meta.get("clone-min"), fallback);
}

function scoreMeta(ws: WorkingSet, resource: Resource, name: string, fallback: number): number {
  const text = resource.config.meta.get(name);
  if (text === undefined || /^default$/i.test(text)) return fallback;
  const score = parseLooseScore(text);
  if (score === undefined) badMeta(ws, resource, name, text, String(fallback));
  return score ?? fallback;
}

function badMeta(ws: WorkingSet, resource: Resource, name: string, value: string, used: string) {
  const message = `${name} of ${resource.id} cannot be ${JSON.stringify(value)}: ${used} is used`;
  ws.notice("warn", "bad-meta", message);
}

function migrationThreshold(ws: WorkingSet, resource: Resource): number {
  const threshold = scoreMeta(ws, resource, "migration-threshold", INFINITY_SCORE);
  if (threshold >= 0) return threshold;
  badMeta(ws, resource, "migration-threshold", String(threshold), "INFINITY");
  return INFINITY_SCORE;
}

function multipleActive(ws: WorkingSet, resource: Resource): MultipleActive {
  const text = resource.config.meta.get("multiple-active");
  const found = text?.toLowerCase() ?? "stop_start";
  if (found === "stop_only" || found === "block" || found === "stop_unexpected") return found;
  if (found !== "stop_start") badMeta(ws, resource, "multiple-active", text!, "stop_start");
  return "stop_start";
}

/** The cluster's `maintenance-mode` overrides `maintenance`, which overrides `is-managed`. */
function applyManaged(ws: WorkingSet, resource: Resource): void {
  const { meta } = resource.config;
  const managed = meta.get("is-managed");
  const isSet = managed !== undefined && !/^default$/i.test(managed);
  resource.managed = isSet ? isTrue(managed) : true;
  resource.maintenance = ws.options.maintenanceMode || isTrue(meta.get("maintenance"));
  if (resource.maintenance) resource.managed = false;
}

function applyUniqueness(resource: Resource): void {
  const { cloneConfig } = resource;
  const top = topOf(resource);
  if (top.variant !== "clone") {
    cloneConfig.isUnique = true;
    return;
  }
  cloneConfig.isUnique = detectUnique(resource.config.meta);
  cloneConfig.isPromotable = isTrue(resource.config.meta.get("promotable"));
}

/** Several instances on a node can only be distinguished if they are unique. */
function detectUnique(meta: ReadonlyMap<string, string>): boolean {
  const text = meta.get("globally-unique");
  if (text !== undefined) return isTrue(text);
  const perNode = meta.get("clone-node-max");
  return perNode !== undefined && /^\s*\+?\d+/.test(perNode) && Number.parseInt(perNode, 10) > 1;
}

/** A connection to a remote node allows live migration by default. */
function applyRemote(config: ResourceConfig): void {
  const migrate = config.meta.get("allow-migrate");
  config.allowMigrate = isTrue(migrate);
  if (!isRemoteAgent(config.agent)) return;
  config.isRemoteConnection = true;
  const guest = config.meta.get("container") !== undefined;
  if (guest) return;
  if (migrate === undefined) config.allowMigrate = true;
  const reconnect = parseInterval(config.params.get("reconnect_interval"));
  if (reconnect === undefined) return;
  // The delay works by keeping the failure for that long.
  config.remoteReconnectMs = reconnect;
  config.failureTimeoutMs = reconnect;
}

/** Parses the precondition for starting the resource (Pacemaker Explained, `requires`). */
function applyRequires(ws: WorkingSet, resource: Resource, text: string | undefined): void {
  const { config } = resource;
  let value = text?.toLowerCase();
  if (value === "unfencing" && (config.isFenceDevice || !ws.options.fencingEnabled)) {
    badMeta(ws, resource, "requires", text!, "quorum");
    value = "quorum";
  }
  if (!["nothing", "quorum", "fencing", "unfencing"].includes(value ?? "")) {
    value = defaultRequires(ws, resource);
    if (text !== undefined) badMeta(ws, resource, "requires", text, value);
    if (value === "unfencing" && !ws.options.fencingEnabled) value = "quorum";
  }
  config.needsQuorum = value === "quorum";
  config.needsFencing = value === "fencing" || value === "unfencing";
  config.needsUnfencing = value === "unfencing";
}

function defaultRequires(ws: WorkingSet, resource: Resource): string {
  if (resource.config.isFenceDevice) return "quorum";
  if (resource.variant === "primitive" && isRemoteAgent(resource.config.agent)) return "quorum";
  if (ws.enableUnfencing) return "unfencing";
  if (ws.options.fencingEnabled) return "fencing";
  return ws.options.noQuorumPolicy === "ignore" ? "nothing" : "quorum";
}

/** Returns `target-role` only if it restricts the resource, which Started and Promoted do not. */
function targetRole(ws: WorkingSet, resource: Resource): RoleRank | undefined {
  const text = resource.config.meta.get("target-role");
  if (text === undefined || /^(started|default)$/i.test(text)) return undefined;
  const role = parseRole(text);
  if (role === undefined) {
    badMeta(ws, resource, "target-role", text, "Started");
    return undefined;
  }
  if (role <= ROLE.started) return role;
  if (!topOf(resource).cloneConfig.isPromotable) {
    badMeta(ws, resource, "target-role", text, "Started");
    return undefined;
  }
  return role > ROLE.unpromoted ? undefined : role;
}

/** Stays below INFINITY, the score of a manual move, even when summed over 90 group members. */
export const NO_FAILBACK_STICKINESS = 10_000;

/** Derives a resource's stickiness from its `failback` setting. */
function applyFailback(ws: WorkingSet, resource: Resource): void {
  const { config } = resource;
  const top = outermost(resource);
  // Clone instances have no preferred node of their own to return to.
  if (isCollective(top)) return;
  config.failbackText = config.meta.get("failback");
  config.failbackMs = failbackDelay(config.failbackText ?? "");
  if (config.failbackMs === undefined) return;
  const stays = config.failbackMs === Number.POSITIVE_INFINITY || ws.waiting.has(top.id);
  config.stickiness = stays ? NO_FAILBACK_STICKINESS : 0;
  if (config.failbackMs > 0 && Number.isFinite(config.failbackMs)) ws.mayWait = true;
}
