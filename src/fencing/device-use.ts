import type { Random } from "../core/random.ts";
import type { Millis } from "../core/units.ts";
import { parseDuration } from "../core/written-duration.ts";
import type { FencingDevice, FencingSettings } from "../model/definition/definition.ts";
import { canFence, hostCheckOf } from "../model/definition/device-targets.ts";
import { mappingsFor } from "../model/definition/host-map.ts";
import {
  isFenceAgent,
  overridingSelector,
  paramOf,
  usesPlugs,
} from "../model/definition/plug-parameters.ts";
import { definedPlug, plugProblems } from "../model/definition/plug-problems.ts";
import { flawOf, isPowerAgent } from "../model/definition/stock-fence-agents.ts";
import type { DeviceAction, DeviceCommand } from "./fence-types.ts";

/** One device as it is used for one node. */
export interface DeviceUse {
  readonly device: FencingDevice;
  readonly target: string;
  /** From the definition or the device's list. By default the agent receives the node's name. */
  readonly plug: string | undefined;
  /** All nodes of the cluster. */
  readonly nodes: readonly string[];
  /** Why the device must not be called for this node. */
  readonly problem: string | undefined;
}

/** The default timeout of one call of a built-in agent. */
const RUN_TIMEOUT_MS: Millis = 20_000;

/** How long most fence agents wait for a power change (lib/fencing.py.py, `power_timeout`). */
const POWER_TIMEOUT_MS: Millis = 20_000;

/** The default of the property fencing-timeout. */
const FENCING_TIMEOUT_MS: Millis = 60_000;

/** The time for fence_kdump to start, and to report that its wait is over. */
const KDUMP_MARGIN_MS: Millis = 2_000;

/** A step outlasts its call, to allow for the device's queue and for a look at the state after a timeout. */
const STEP_FACTOR = 1.2;

const RETRIES = 2;

const CHECK_INTERVAL_MS: Millis = 3_600_000;

/**
 * A node's topology levels, in order. Without a topology, each device that can fence the node is
 * one level, in the order of the definition.
 */
export function levelsFor(settings: FencingSettings, target: string): DeviceUse[][] {
  const levels = settings.topology.get(target);
  if (levels === undefined) {
    return settings.devices
      .filter((device) => canFence(device, target))
      .map((device) => [use(settings, device, target)]);
  }
  return levels.map((names) =>
    names.flatMap((name) => {
      const device = settings.devices.find((each) => each.name === name);
      return device === undefined ? [] : [use(settings, device, target)];
    }),
  );
}

/** A node's levels, reduced to power devices. Unfencing devices act only when the node joins. */
export function powerLevels(settings: FencingSettings, target: string): DeviceUse[][] {
  const levels = levelsFor(settings, target).map((level) =>
    level.filter(({ device }) => givesPower(device) && flawOf(device) === undefined),
  );
  return levels.filter((level) => level.length > 0);
}

/**
 * All devices that unfence a node (Pacemaker's `provides: unfencing`), even outside its topology.
 * They form one level, because all must succeed.
 */
export function unfencingLevels(settings: FencingSettings, target: string): DeviceUse[][] {
  const found = new Map<string, DeviceUse>();
  const beside = settings.devices.filter((device) => canFence(device, target));
  const all = [
    ...levelsFor(settings, target).flat(),
    ...beside.map((each) => use(settings, each, target)),
  ];
  for (const each of all) {
    if (providesUnfencing(each.device) && isRunnable(each.device) && !found.has(each.device.name)) {
      found.set(each.device.name, each);
    }
  }
  return found.size === 0 ? [] : [[...found.values()]];
}

/** The device cuts a node off from a shared resource, and must unfence it with `on` when it joins. */
export function providesUnfencing({ options }: FencingDevice): boolean {
  return options.get("provides") === "unfencing";
}

/** The node being unfenced runs `on` itself. */
export function isOnTarget({ options }: FencingDevice): boolean {
  return options.get("on-target") === "true";
}

function use(settings: FencingSettings, device: FencingDevice, target: string): DeviceUse {
  const found = plugProblems(settings).find(
    (each) => each.device === device.name && each.node === target,
  );
  const problem = found && `${found.reason}; ${found.remedy}`;
  return { device, target, plug: definedPlug(device, target), nodes: settings.nodes, problem };
}

/** The action that first asks whether the device can switch the node, if one is needed. */
export function hostCheckAction({ device, plug }: DeviceUse): "list" | "status" | undefined {
  const check = hostCheckOf(device);
  if (check === "list") return "list";
  if (plug !== undefined || check === "given" || check === "none") return undefined;
  return check === "status" ? "status" : "list";
}

/** Appends to a result what selected the machine. */
export function withPlug(detail: string, { device, target, plug }: DeviceUse): string {
  const isAgent = isFenceAgent(device.agent) && !isHeuristic(device);
  const selector = isAgent ? overridingSelector(device) : undefined;
  if (selector !== undefined) return `${detail} (${selector.name} "${selector.value}")`;
  const passed = plug ?? (isAgent && usesPlugs(device) ? target : undefined);
  return passed === undefined ? detail : `${detail} (plug "${passed}")`;
}

function durationOf(device: FencingDevice, name: string): Millis | undefined {
  const text = device.options.get(name);
  return text === undefined ? undefined : parseDuration(text);
}

/** A timeout of 0 counts as unset, since it would end every call at once. */
function timeoutOf(device: FencingDevice, name: string): Millis | undefined {
  return durationOf(device, name) || undefined;
}

/** The configured names of the action and of the parameter that carries the node's name. */
export function namesOf(
  { options }: FencingDevice,
  action: DeviceAction,
): Pick<DeviceCommand, "actionName" | "hostArgument"> {
  const actionName = options.get(`${action}-action`);
  const hostArgument = options.get("host-argument");
  return {
    ...(actionName === undefined ? {} : { actionName }),
    ...(hostArgument === undefined ? {} : { hostArgument }),
  };
}

/**
 * The timeout of one call. A third-party agent may use the device's whole budget, since some need
 * minutes. The built-in agents answer quickly or not at all, so retrying them is better.
 */
export function runTimeout(device: FencingDevice, action: DeviceAction): Millis {
  const said = configuredTimeout(device, action);
  if (said !== undefined) return said;
  const budget = deviceBudget(device);
  const isOurs = device.agent === "ipmi" || device.agent === "ssh";
  return isOurs
    ? Math.min(budget ?? RUN_TIMEOUT_MS, RUN_TIMEOUT_MS)
    : (budget ?? defaultTimeout(device, action));
}

/** A reboot consists of `off` and `on`, so the reboot timeout applies to each. */
function configuredTimeout(device: FencingDevice, action: DeviceAction): Millis | undefined {
  const own = timeoutOf(device, `${action}-timeout`);
  const isPartOfReboot = action === "off" || action === "on";
  return own ?? (isPartOfReboot ? timeoutOf(device, "reboot-timeout") : undefined);
}

/** As in Pacemaker, each call of a fence agent has the whole fencing-timeout. */
function defaultTimeout(device: FencingDevice, action: DeviceAction): Millis {
  if (!device.agent.startsWith("fence_")) return RUN_TIMEOUT_MS;
  const timeout = durationOf(device, "fencing-timeout") ?? FENCING_TIMEOUT_MS;
  if (action === "status" || action === "list") return timeout;
  return Math.max(timeout, ownWait(device)) + (parseDuration(paramOf(device, "delay") ?? "") ?? 0);
}

/** How long an order takes at most if the agent's parameters or metadata say that it is slow. */
function ownWait(device: FencingDevice): Millis {
  if (device.agent === "fence_kdump") {
    return (parseDuration(paramOf(device, "timeout") ?? "60") ?? 0) + KDUMP_MARGIN_MS;
  }
  const written = paramOf(device, "power_timeout") ?? device.options.get("power-timeout");
  const wait = parseDuration(written ?? "") ?? 0;
  return wait > POWER_TIMEOUT_MS ? wait + RUN_TIMEOUT_MS : 0;
}

/**
 * The time for one step of a fence agent with its retries: the host check, the order or the
 * verification. Undefined for devices whose steps share one limit.
 */
export function stepTimeout(device: FencingDevice, action: DeviceAction): Millis | undefined {
  if (!device.agent.startsWith("fence_") || deviceBudget(device) !== undefined) return undefined;
  return runTimeout(device, action) * STEP_FACTOR;
}

/**
 * The time that a device needs for all its steps; 0 if
 * unknown. Its level gets this time even if the overall timeout is shorter, as in Pacemaker
 * (fenced_remote.c, get_op_total_timeout).
 */
export function timeNeeded(device: FencingDevice, goal: "off" | "on"): Millis {
  const action = goal === "on" ? "on" : offAction(device);
  const order = stepTimeout(device, action);
  if (order !== undefined) return order + queryTime(device) + (verifyTimeout(device) ?? 0);
  const isKnown = configuredTimeout(device, action) !== undefined;
  const calls = isKnown ? runTimeout(device, action) + runTimeout(device, "status") : 0;
  return deviceBudget(device) ?? calls;
}

/** The time that a device may take to find a node and to report its state. */
export function queryTime(device: FencingDevice): Millis {
  const time = (action: DeviceAction): Millis =>
    stepTimeout(device, action) ?? runTimeout(device, action);
  const check = hostCheckOf(device);
  if (check === "given" || check === "none") return time("status");
  return time(check === "status" ? "status" : "list") + time("status");
}

/** The time limit for all calls of a device; by default, that of its level. */
export function deviceBudget(device: FencingDevice): Millis | undefined {
  return timeoutOf(device, "timeout");
}

/** How long a device may report the old state after accepting an order; by default, until the deadline. */
export function verifyTimeout(device: FencingDevice): Millis | undefined {
  return durationOf(device, "verify-timeout");
}

/** The maximum number of concurrent calls; negative for no limit. */
export function actionLimit(device: FencingDevice): number {
  const limit = Number(device.options.get("action-limit") ?? 1);
  return Number.isInteger(limit) && limit !== 0 ? limit : 1;
}

export function retriesOf(device: FencingDevice): number {
  const count = Number(device.options.get("retries"));
  return device.options.has("retries") && Number.isInteger(count) && count >= 0 ? count : RETRIES;
}

/**
 * Pacemaker's pcmk_delay_base and pcmk_delay_max: a fixed delay, and a random one on top, both
 * together not more than the maximum.
 */
export function delayOf({ device, target }: DeviceUse, random: Random): Millis {
  const said = device.options.get("delay-base") ?? "";
  // `node1:0s;node2:10s`: a node that is not named has none (fenced_commands.c, get_action_delay_base).
  const base =
    parseDuration(said.includes(":") ? (mappingsFor(said, target)[0]?.value ?? "") : said) ?? 0;
  const max = durationOf(device, "delay-max") ?? 0;
  return max > base ? base + random.next() * (max - base) : base;
}

/** The interval of routine device checks; undefined if they are disabled. */
export function checkInterval(device: FencingDevice): Millis | undefined {
  const interval = durationOf(device, "check-interval") ?? CHECK_INTERVAL_MS;
  return interval > 0 ? interval : undefined;
}

/** The device leaves the node off even for a reboot (`action: off`). */
export function staysOff(device: FencingDevice): boolean {
  return device.options.get("action") === "off";
}

/** An unfencing device must not run `on` before the node rejoins, since its resources may still be running. */
function givesPower(device: FencingDevice): boolean {
  return !providesUnfencing(device);
}

/** Its "off" means that the node has no power. */
export function switchesPower(device: FencingDevice): boolean {
  return givesPower(device) && isPowerAgent(device);
}

/** False for agents that cannot work here. fence_sbd, for one, would write to an SBD disk. */
export function isRunnable(device: FencingDevice): boolean {
  const flaw = flawOf(device);
  return flaw === undefined || flaw.isAuxiliary === true;
}

/**
 * The device switches nothing, and only decides whether this side may fence
 * (fence_heuristics_ping). The other devices of its level wait for it to succeed.
 */
export function isHeuristic({ agent }: FencingDevice): boolean {
  return agent.startsWith("fence_heuristics_");
}

/** The action that cuts the power. Some devices support only `reboot`. */
export function offAction(device: FencingDevice): DeviceAction {
  const { agent, params } = device;
  if (agent === "exec" && !params.has("off") && !params.has("command")) return "reboot";
  if (agent === "ssh" && !params.has("off-command") && params.has("reboot-command")) {
    return "reboot";
  }
  return "off";
}

/**
 * How a device's result can be verified. `state`: it reports the power state. `gone`: it only
 * reports that the node is unreachable, which is proof only after a successful order. `none`: a
 * successful order must be trusted.
 */
export function proofOf(device: FencingDevice): "state" | "gone" | "none" {
  const { agent, params } = device;
  if (agent === "watchdog" || offAction(device) === "reboot") return "none";
  if (agent === "exec") return params.has("status") || params.has("command") ? "state" : "none";
  return agent === "ssh" ? "gone" : "state";
}
