import { parseBoolean } from "../../core/written-boolean.ts";
import { FORMER_OPTIONS } from "../../model/definition/former-options.ts";
import type { PropertyWith } from "../../model/definition/property-values.ts";
import { parseLooseScore, type Score } from "../../model/definition/score.ts";
import { MAIN_PROPERTIES } from "../../model/definition/set-order.ts";
import { PROPERTIES } from "../../model/settings/property-table.ts";
import { parseInterval } from "../rules/interval.ts";
import { mergeSets } from "../rules/merge-sets.ts";
import type { ClusterOptions, NoQuorumPolicy, PlacementStrategy } from "../state/engine-options.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { ruleInput } from "./rule-input.ts";
import { wantsUnfencing } from "./unfencing-wanted.ts";

/**
 * Cluster options (Pacemaker Explained, "Cluster Options"): merged, parsed, defaults filled in.
 * Values that cannot be read fall back to their default, with a notice.
 */
export function unpackOptions(ws: WorkingSet): void {
  const all = new Map<string, string>();
  mergeSets(all, ws.definition.properties, ruleInput(ws), MAIN_PROPERTIES);
  for (const [old, name] of Object.entries(OLD_NAMES)) {
    const value = all.get(old);
    if (value !== undefined && !all.has(name)) all.set(name, value);
  }
  ws.options = parseOptions(ws, all);
  ws.haveFenceDevice = ws.options.haveWatchdog || ws.definition.hasFencingDevices === true;
  ws.enableUnfencing = wantsUnfencing(ws.definition);
}

/** Former option names, which apply if the current name is not set. */
const OLD_NAMES: Readonly<Record<string, string>> = {
  ...FORMER_OPTIONS,
  "stop-orphan-resources": "stop-removed-resources",
  "stop-orphan-actions": "cancel-removed-actions",
};

function parseOptions(ws: WorkingSet, all: ReadonlyMap<string, string>): ClusterOptions {
  const flag = (name: PropertyWith<{ default: boolean }>) =>
    readFlag(ws, all, name, PROPERTIES[name].default);
  const span = (name: string, fallback: number) => readSpan(ws, all, name, fallback);
  // Literal defaults are Pacemaker's, for options that have no fixed default or no effect in a definition.
  const fencingEnabled = readFlag(ws, all, "fencing-enabled", true);
  return {
    symmetric: flag("symmetric-cluster"),
    noQuorumPolicy: quorumPolicy(ws, all.get("no-quorum-policy"), fencingEnabled),
    fencingEnabled,
    // `poweroff` was an alias before Pacemaker 3.0.
    fencingAction: /^(power)?off$/i.test(all.get("fencing-action") ?? "") ? "off" : "reboot",
    fencingTimeoutMs: span("fencing-timeout", PROPERTIES["fencing-timeout"].default),
    concurrentFencing: flag("concurrent-fencing"),
    fenceRemoteWithoutQuorum: readFlag(ws, all, "fence-remote-without-quorum", false),
    haveWatchdog: flag("have-watchdog"),
    startupFencing: flag("startup-fencing"),
    stopAllResources: flag("stop-all-resources"),
    stopOrphanResources: flag("stop-removed-resources"),
    stopOrphanActions: flag("cancel-removed-actions"),
    removeAfterStop: flag("remove-after-stop"),
    maintenanceMode: flag("maintenance-mode"),
    startFailureIsFatal: flag("start-failure-is-fatal"),
    enableStartupProbes: flag("enable-startup-probes"),
    shutdownLock: readFlag(ws, all, "shutdown-lock", false),
    shutdownLockLimitMs: span("shutdown-lock-limit", 0),
    priorityFencingDelayMs: span("priority-fencing-delay", 0),
    nodePendingTimeoutMs: span("node-pending-timeout", 0),
    placementStrategy: placementStrategy(ws, all.get("placement-strategy")),
    ...health(all),
    defaultActionTimeoutMs: 20_000,
    all,
  };
}

function readFlag(
  ws: WorkingSet,
  all: ReadonlyMap<string, string>,
  name: string,
  fallback: boolean,
): boolean {
  const text = all.get(name);
  const value = parseBoolean(text);
  if (text !== undefined && value === undefined) badOption(ws, name, text, String(fallback));
  return value ?? fallback;
}

function readSpan(
  ws: WorkingSet,
  all: ReadonlyMap<string, string>,
  name: string,
  fallback: number,
): number {
  const text = all.get(name);
  const value = parseInterval(text);
  if (text !== undefined && value === undefined) badOption(ws, name, text, `${fallback}ms`);
  return value ?? fallback;
}

function badOption(ws: WorkingSet, name: string, value: string, used: string): void {
  const message = `cluster option ${name} cannot be ${JSON.stringify(value)}: ${used} is used`;
  ws.notice("warn", "bad-option", message);
}

function quorumPolicy(
  ws: WorkingSet,
  text: string | undefined,
  fencingEnabled: boolean,
): NoQuorumPolicy {
  switch (text?.toLowerCase()) {
    case "ignore":
      return "ignore";
    case "freeze":
      return "freeze";
    case "demote":
      return "demote";
    case "fence":
    case "suicide":
      // A cluster that never had quorum would fence itself at every start.
      if (!fencingEnabled) {
        ws.notice(
          "error",
          "bad-option",
          `no-quorum-policy: ${text} needs fencing: it acts like stop`,
        );
        return "stop";
      }
      return ws.status.quorate || ws.status.hadQuorum === true ? "suicide" : "stop";
    case undefined:
    case "stop":
      return "stop";
    default:
      badOption(ws, "no-quorum-policy", text!, "stop");
      return "stop";
  }
}

function placementStrategy(ws: WorkingSet, text: string | undefined): PlacementStrategy {
  const found = text?.toLowerCase() ?? PROPERTIES["placement-strategy"].default;
  if (found === "utilization" || found === "balanced" || found === "minimal") return found;
  if (found !== "default") badOption(ws, "placement-strategy", text!, "default");
  return "default";
}

type Health = Pick<
  ClusterOptions,
  "nodeHealthStrategy" | "nodeHealthBase" | "nodeHealthGreen" | "nodeHealthYellow" | "nodeHealthRed"
>;

/** Returns the scores of green, yellow and red (Pacemaker Explained, "Node Health Strategy"). */
function health(all: ReadonlyMap<string, string>): Health {
  const strategy =
    all.get("node-health-strategy")?.toLowerCase() ?? PROPERTIES["node-health-strategy"].default;
  const fixed = (name: Health["nodeHealthStrategy"], yellow: Score, red: Score): Health => ({
    nodeHealthStrategy: name,
    nodeHealthBase: 0,
    nodeHealthGreen: 0,
    nodeHealthYellow: yellow,
    nodeHealthRed: red,
  });
  const none = -1_000_000;
  if (strategy === "migrate-on-red") return fixed(strategy, 0, none);
  if (strategy === "only-green") return fixed(strategy, none, none);
  if (strategy !== "progressive" && strategy !== "custom") return fixed("none", 0, 0);
  const score = (name: PropertyWith<{ kind: "score" }>) => {
    const text = all.get(name);
    return (text === undefined ? undefined : parseLooseScore(text)) ?? PROPERTIES[name].default;
  };
  return {
    nodeHealthStrategy: strategy,
    nodeHealthBase: strategy === "progressive" ? score("node-health-base") : 0,
    nodeHealthGreen: score("node-health-green"),
    nodeHealthYellow: score("node-health-yellow"),
    nodeHealthRed: score("node-health-red"),
  };
}
