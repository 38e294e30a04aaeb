import { openFencing } from "../../cib/away-nodes.ts";
import { recordOf, reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Millis } from "../../core/units.ts";
import { levelsFor, proofOf, switchesPower } from "../../fencing/device-use.ts";
import { warning } from "../../health/warning.ts";
import { fenceLoopLimits } from "../../model/definition/fence-loop.ts";
import { plugProblems } from "../../model/definition/plug-problems.ts";
import { flawedDevice, flawOf, flawText } from "../../model/definition/stock-fence-agents.ts";
import type { StatusReport, StatusWarning } from "../../model/reports/status-report.ts";
import { heldBackText } from "../../model/text/status-words.ts";
import { isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { Fencing } from "../fencing/fencing.ts";
import { recentFencings } from "../fencing/fencing-records.ts";
import { fencingHistory, unfinishedReboot } from "../fencing/unfinished-reboots.ts";
import { watchdogTargets, watchdogWait, withAgentFacts } from "../settings/fencer-settings.ts";
import { fencingLimit } from "../settings/fencing-limit.ts";
import { reasonNotToFence } from "../settings/fencing-priority.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

type FencingReport = StatusReport["fencing"];

/** The period that is searched for fencing loops too slow for the breaker's window. */
const LOOK_BACK_MS: Millis = 24 * 3_600_000;

/** The part of `status` that is about fencing. */
export function fencingReport(node: NodeFacts, fencing: Fencing): FencingReport {
  const { definition } = node;
  const holds = [...fencing.fencer.held(node.now).values()];
  return {
    enabled: definition.choices.fencingEnabled,
    devices: definition.fencing.devices.map((device) => ({
      name: device.name,
      agent: device.agent,
      targets: device.targets,
      lastCheck: lastCheck(node, fencing, device.name),
    })),
    history: fencingHistory(node.cib).slice(0, 20),
    held: heldBackText({ holds, held: null }),
    ...(definition.fencing.devices.length === 0
      ? {}
      : { limitMs: fencingLimit(node, fencing.agents) + fencing.manualTurns.longestWaitMs() }),
    ...(holds.length === 0 ? {} : { holds }),
    ...fencing.watchdog.report(),
  };
}

function lastCheck(
  node: NodeFacts,
  fencing: Fencing,
  device: string,
): FencingReport["devices"][number]["lastCheck"] {
  const check = fencing.checks.last(device);
  if (check === undefined) return null;
  const { at, ok, detail, failsFrom } = check;
  return { at: node.wall() - (node.now - at), ok, detail, ...(failsFrom && { failsFrom }) };
}

/** Warnings about failures and about unchecked fencing loops. Held fencings are in the report itself. */
export function fencingWarnings(
  node: NodeFacts,
  status: CollectedStatus,
  fencing: Fencing,
): StatusWarning[] {
  const held = fencing.fencer.held(node.now);
  const failed = fencing.failures.all().flatMap(({ target, operation, count, detail }) => {
    const failure = { times: count, detail };
    if (operation === "on") return [warning("UNFENCING_FAILED", { target, ...failure })];
    if (held.has(target)) return [];
    // If the cluster needs the target's vote, no device was called.
    const isSpared = reasonNotToFence(node.definition, node.view, target, []) !== undefined;
    return [warning("FENCING_FAILED", { target, ...failure, isSpared })];
  });
  return [
    ...failed,
    ...deviceWarnings(node, fencing),
    ...plugWarnings(node, fencing),
    ...fencing.returned.warnings(),
    ...unguarded(node, status),
    ...unreached(node, fencing),
    ...maybeOff(node),
    ...leftOff(node, fencing),
    ...slowLoops(node, held),
  ];
}

/** One error for each device that might switch the wrong machine. */
function plugWarnings(node: NodeFacts, fencing: Fencing): StatusWarning[] {
  if (!node.definition.choices.fencingEnabled) return [];
  const problems = plugProblems(withAgentFacts(node, fencing.agents));
  return [...new Map(problems.map((each) => [each.device, each])).values()].map(
    ({ device, reason, remedy }) => warning("FENCE_DEVICE_UNSAFE", { device, reason, remedy }),
  );
}

function deviceWarnings(node: NodeFacts, { trust, checks }: Fencing): StatusWarning[] {
  const { nodes, fencing: settings, choices } = node.definition;
  if (!choices.fencingEnabled) return [];
  const found = new Map<string, StatusWarning>();
  for (const level of nodes.flatMap(({ name }) => levelsFor(settings, name))) {
    const flawed = flawedDevice(level.map(({ device }) => device));
    if (flawed !== undefined) {
      const values = {
        device: flawed.name,
        reason: flawText(flawed),
        remedy: flawOf(flawed)!.remedy,
      };
      found.set(flawed.name, warning("FENCE_DEVICE_UNSAFE", values));
    }
    for (const use of level) {
      const [device, target] = [use.device.name, use.target];
      // A device that was changed to report no state could never clear the verdict.
      if (proofOf(use.device) === "none" || !trust.isDistrusted(device, target)) continue;
      found.set(`${target} ${device}`, warning("FENCE_DEVICE_DISTRUSTED", { device, target }));
    }
  }
  const devices = checks.unanswered();
  const unchecked = devices.length === 0 ? [] : [warning("FENCE_DEVICES_UNCHECKED", { devices })];
  return [...found.values(), ...unchecked];
}

/** Members that depend on their watchdog alone, although it does not count. */
function unguarded(node: NodeFacts, status: CollectedStatus): StatusWarning[] {
  const { definition } = node;
  if (watchdogWait(definition) === 0) return [];
  const counted = watchdogTargets(node);
  const nodes = definition.nodes.flatMap(({ name, role }) => {
    const isKnown =
      role === "full" &&
      node.members().has(name) &&
      recordOf(node.cib, RECORDS.watchdog, name) !== undefined;
    const isCovered = counted.includes(name) || levelsFor(definition.fencing, name).length > 0;
    return isKnown && !isCovered ? name : [];
  });
  const busy = nodes.filter(
    (name) => reportOf(status.get(name)?.attributes, RECORDS.watchdogBusy) !== undefined,
  );
  const values = { nodes, ...(busy.length > 0 && { busy }) };
  return nodes.length === 0 ? [] : [warning("WATCHDOG_UNPROVEN", values)];
}

/** Devices that only some nodes can call. Fencing still works. */
function unreached(node: NodeFacts, { checks }: Fencing): StatusWarning[] {
  return node.definition.fencing.devices.flatMap(({ name: device }) => {
    const { ok, failsFrom: nodes } = checks.last(device) ?? {};
    return ok && nodes ? warning("FENCE_DEVICE_UNREACHED", { device, nodes }) : [];
  });
}

/** Without quorum no reboot is finished: this side may not know of an operator's later `off`. */
function maybeOff(node: NodeFacts): StatusWarning[] {
  const { nodes, fencing, choices } = node.definition;
  if (isQuorate(node) || !choices.fencingEnabled) return [];
  return nodes.flatMap(({ name: target }) => {
    if (node.members().has(target) || openFencing(node.cib.fencing, target)?.action === "off")
      return [];
    const hasPower = levelsFor(fencing, target)
      .flat()
      .some(({ device }) => switchesPower(device));
    return hasPower ? warning("MAYBE_OFF", { target }) : [];
  });
}

function leftOff(node: NodeFacts, { reboots }: Fencing): StatusWarning[] {
  return node.definition.nodes.flatMap(({ name: target }) => {
    const record = unfinishedReboot(node.cib, target);
    const detail = record && reboots.failure(record);
    return detail === undefined ? [] : warning("LEFT_OFF", { target, detail }, { node: target });
  });
}

/**
 * Warns of nodes that the cluster fences repeatedly, at intervals longer than the breaker's window. A server that
 * takes ten minutes to boot could otherwise loop unnoticed forever.
 */
function slowLoops(node: NodeFacts, held: ReadonlyMap<string, unknown>): StatusWarning[] {
  const { limit } = fenceLoopLimits(node.definition.policy.properties);
  if (limit === 0 || !isDc(node)) return [];
  const ages = new Map<string, Millis[]>();
  for (const { target, agoMs } of recentFencings(node.cib.fencing, node.wall())) {
    if (agoMs > LOOK_BACK_MS || held.has(target)) continue;
    ages.set(target, [...(ages.get(target) ?? []), agoMs]);
  }
  return [...ages].sort().flatMap(([target, all]) => {
    const decisive = all.toSorted((a, b) => b - a).at(-limit);
    if (decisive === undefined) return [];
    const windowMs = Math.ceil(decisive / 600_000) * 600_000;
    const values = { target, times: all.length, windowMs };
    return [warning("FENCING_LOOP", values, { node: target })];
  });
}
