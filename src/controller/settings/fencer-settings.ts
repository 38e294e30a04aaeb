import { recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { watchdogWaitIn } from "../../config/checks/watchdog-checks.ts";
import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { FenceAgentFacts } from "../../fencing/fence-types.ts";
import { isProven, watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type {
  Definition,
  FencingDevice,
  FencingSettings,
} from "../../model/definition/definition.ts";
import { configuredGraceMs } from "../../model/definition/grace-period.ts";
import { writtenProperty } from "../../model/definition/property-values.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";

export interface KnownFenceAgents {
  /** The metadata of the fence agents that have been read so far. */
  readonly agentFacts: ReadonlyMap<string, FenceAgentFacts>;
}

/** The name of the pseudo-device that waits for a node's own watchdog. */
export const WATCHDOG = "watchdog";

/** The value of fencing-watchdog-timeout; 0 if watchdog fencing is off. */
export function watchdogWait(definition: Definition): Millis {
  if (!definition.choices.fencingEnabled) return 0;
  return watchdogWaitIn(definition.policy.properties) || 0;
}

/** Nodes whose watchdog is certain to have reset them when the wait is over. */
export function watchdogTargets(node: NodeFacts): string[] {
  const { definition } = node;
  const wait = watchdogWait(definition);
  const { advertIntervalMs } = definition.messaging;
  if (wait === 0 || watchdogTimes(wait, advertIntervalMs) === undefined) return [];
  // Earlier releases disarm their watchdogs when they leave, without recording that.
  const left = (node.cib.departures ?? []).flatMap((each) => (each.active ? each.node : []));
  const names = definition.nodes.map((each) => each.name).filter((name) => !left.includes(name));
  return names.filter((name) =>
    isProven(recordOf(node.cib, RECORDS.watchdog, name) ?? 0, wait, advertIntervalMs),
  );
}

/** The fencing settings with the watchdog as the last level of every node that has one. */
export function withWatchdog(node: NodeFacts, fencing: KnownFenceAgents): FencingSettings {
  const settings = withAgentFacts(node, fencing);
  const targets = watchdogTargets(node);
  if (targets.length === 0) return settings;
  const wait = watchdogWait(node.definition);
  const options = new Map([
    ["off-timeout", `${wait * 2 + 10_000 + configuredGraceMs(node.definition.policy)}ms`],
    ["action", "off"],
    ["action-limit", "-1"],
    ["retries", "0"],
  ]);
  const device = {
    name: WATCHDOG,
    agent: WATCHDOG,
    targets,
    params: new Map<string, string>(),
    options,
  };
  const topology = new Map(settings.topology);
  for (const target of targets) {
    const levels = topology.get(target);
    if (levels !== undefined) topology.set(target, [...levels, [WATCHDOG]]);
  }
  return { ...settings, devices: [...settings.devices, device], topology };
}

const completed = new WeakMap<Definition, KnownFenceAgents & { settings: FencingSettings }>();

/**
 * The fencing settings, with device options completed from the properties and the agents' metadata. The same inputs
 * give the same object, because `plugProblems` examines every device for every node once per object.
 */
export function withAgentFacts(
  { definition }: Pick<NodeFacts, "definition">,
  fencing: KnownFenceAgents,
): FencingSettings {
  const known = completed.get(definition);
  if (known?.agentFacts === fencing.agentFacts) return known.settings;
  const timeout = writtenProperty(definition.policy, "fencing-timeout");
  const devices = definition.fencing.devices.map((device) =>
    withFacts(withTimeout(device, timeout), fencing),
  );
  const settings = { ...definition.fencing, devices };
  completed.set(definition, { agentFacts: fencing.agentFacts, settings });
  return settings;
}

function withTimeout(device: FencingDevice, timeout: string | undefined): FencingDevice {
  if (timeout === undefined || !parseDuration(timeout)) return device;
  return { ...device, options: new Map(device.options).set("fencing-timeout", timeout) };
}

function withFacts(device: FencingDevice, fencing: KnownFenceAgents): FencingDevice {
  const facts = fencing.agentFacts.get(device.agent);
  if (facts === undefined) return device;
  const { powerTimeout, declared } = facts;
  const options = new Map(device.options);
  if (powerTimeout !== undefined) options.set("power-timeout", powerTimeout);
  if (facts.unfences && !options.has("provides")) options.set("provides", "unfencing");
  if (facts.onTarget && !options.has("on-target")) options.set("on-target", "true");
  return { ...device, options, ...(declared && { declared }) };
}
