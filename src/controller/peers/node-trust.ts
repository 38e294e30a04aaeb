import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import type { Instant, Millis, WallTime } from "../../core/units.ts";
import { warning } from "../../health/warning.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { Distrust } from "../../model/reports/status-codes.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { distrustWords } from "../../model/text/status-words.ts";
import { coordinatorOf, isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { handOver } from "../fencing/dc-handover.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { judgeClocks } from "./clock-comparison.ts";
import { FailingDisks } from "./failing-disks.ts";

/**
 * Handles members that are alive but untrusted, because their disk fails or their clock is far off.
 * (A hung main thread is reported by the messaging thread, and that node is treated as lost.)
 *
 * Each member sends its clock to the DC and reports a failing disk in an attribute. The DC compares
 * each clock with the majority, since its own may be wrong. Depending on `untrusted-node-policy`,
 * the node is reported (`warn`), loses its resources (`move`; a failed stop then leads to fencing),
 * or is fenced. The last two need a remaining trusted node, since nodes with full disks are better
 * than none. An untrusted DC transfers its role.
 */

/** Shorter write failures are left to the operator. */
const DISK_MS: Millis = 30_000;

/** The interval of test writes, which reveal a failing or hanging disk before it is needed. */
const PROBE_EVERY_MS: Millis = 10_000;
const PROBE_TOKEN = -1;
const PROBE_KEY = "probe";
const WRITE_HANGS = "a write does not end";

/** The interval at which nodes report their clocks. A jump is reported at once. */
const CLOCK_EVERY_MS: Millis = 30_000;
const JUMP_MS: Millis = 1_000;

type TrustPolicy = "warn" | "move" | "fence";

/** The health of this node's disk and clock and, on the DC, those of the members. */
export class Trust {
  diskSince: Instant | undefined;
  readonly disks = new FailingDisks();
  isProbing = false;
  probeDue: Instant;
  clockDue: Instant;
  /**
   * Each member's wall time at this node's monotonic time 0, which a local clock jump does not
   * affect.
   */
  readonly clocks = new Map<string, WallTime>();
  /** The members that the DC distrusts, with the reason. */
  distrusted: ReadonlyMap<string, Distrust> = new Map();
  /** The earliest time for another attempt to transfer the DC role. */
  handOverDue: Instant = 0;

  constructor(now: Instant) {
    this.probeDue = now + PROBE_EVERY_MS;
    this.clockDue = now + CLOCK_EVERY_MS;
  }

  nextDeadline(): Instant {
    const disk = this.diskSince === undefined ? Number.POSITIVE_INFINITY : this.diskSince + DISK_MS;
    return Math.min(this.clockDue, this.probeDue, disk);
  }
}

// --- This node's disk and clock.

export function noteWriteFailure(node: NodeFacts, trust: Trust, message: string): void {
  trust.diskSince ??= node.now;
  trust.disks.own = message.split("\n")[0]?.slice(0, 200);
}

export function noteWriteSuccess(
  node: ThisNode,
  trust: Trust,
  executor: OrderExecutor,
  token: number,
): void {
  if (token === PROBE_TOKEN) trust.isProbing = false;
  trust.disks.own = undefined;
  if (trust.diskSince === undefined) return;
  trust.diskSince = undefined;
  setDiskTrouble(node, executor, undefined);
}

/** Writes a probe, unless the previous one is still pending. */
function probeDisk(node: ThisNode, trust: Trust): void {
  trust.probeDue = node.now + PROBE_EVERY_MS;
  trust.diskSince ??= node.now;
  if (trust.isProbing) {
    trust.disks.own ??= WRITE_HANGS;
    return;
  }
  trust.isProbing = true;
  const bytes = new TextEncoder().encode(String(node.now));
  node.out.push({ kind: "persist", token: PROBE_TOKEN, writes: [{ key: PROBE_KEY, bytes }] });
}

function setDiskTrouble(node: ThisNode, executor: OrderExecutor, value: string | undefined): void {
  node.records.enforce(RECORDS.diskTrouble, value, executor.attributes());
}

/** Schedules an immediate report if the wall clock has jumped. */
export function clockRead(node: ThisNode, trust: Trust, before: WallTime): void {
  if (Math.abs(node.clock.lastRead - before) > JUMP_MS) trust.clockDue = node.now;
}

export function tickTrust(node: ThisNode, trust: Trust, executor: OrderExecutor): void {
  if (trust.diskSince !== undefined && node.now >= trust.diskSince + DISK_MS) {
    setDiskTrouble(node, executor, trust.disks.own ?? WRITE_HANGS);
    trust.diskSince = Number.POSITIVE_INFINITY;
  }
  if (node.now >= trust.probeDue) probeDisk(node, trust);
  if (node.now < trust.clockDue) return;
  trust.clockDue = node.now + CLOCK_EVERY_MS;
  const dc = coordinatorOf(node);
  if (dc !== undefined && dc !== node.self) node.send(dc, { t: "clock", wall: node.wall() });
}

// --- The DC's judgement.

export function notePeerClock(node: NodeFacts, trust: Trust, from: string, wall: WallTime): void {
  trust.clocks.set(from, wall - node.now);
}

/** To be called after every step. */
export function settleTrust(node: ThisNode, trust: Trust, status: CollectedStatus): void {
  trust.disks.report(node);
  const before = trust.distrusted;
  if (!isDc(node)) {
    trust.distrusted = new Map();
    trust.clocks.clear();
    return;
  }
  for (const name of trust.clocks.keys()) {
    if (!node.members().has(name)) trust.clocks.delete(name);
  }
  trust.distrusted = judge(node, trust, status);
  const isSame =
    before.size === trust.distrusted.size &&
    [...trust.distrusted.keys()].every((n) => before.has(n));
  if (!isSame) reportTrustChange(node, trust, before);
  leaveDcRole(node, trust);
}

function judge(node: NodeFacts, trust: Trust, status: CollectedStatus): Map<string, Distrust> {
  const found = new Map<string, Distrust>();
  for (const [name, offsetMs] of clocks(node, trust).off)
    found.set(name, { code: "CLOCK_OFF", offsetMs });
  for (const name of node.members().keys()) {
    const detail = reportOf(status.get(name)?.attributes, RECORDS.diskTrouble);
    if (detail !== undefined) found.set(name, { code: "DISK", detail });
  }
  return found;
}

function clocks(node: NodeFacts, trust: Trust): ReturnType<typeof judgeClocks> {
  const own = node.wall() - node.now;
  const offsets = new Map([[node.self, 0]]);
  for (const [name, clock] of trust.clocks) offsets.set(name, Math.round(clock - own));
  return judgeClocks(offsets, node.members().size, limitOf(node));
}

function limitOf(node: NodeFacts): Millis {
  return propertyOf(node.definition.policy, "clock-offset-limit");
}

function policyOf(node: NodeFacts): TrustPolicy {
  return propertyOf(node.definition.policy, "untrusted-node-policy");
}

function reportTrustChange(
  node: ThisNode,
  trust: Trust,
  before: ReadonlyMap<string, Distrust>,
): void {
  for (const [name, why] of trust.distrusted) {
    if (before.has(name)) continue;
    const reason = distrustWords(why);
    node.out.push(note("error", "untrusted", `${name} is not trusted: ${reason}`, { node: name }));
  }
  for (const name of before.keys()) {
    if (trust.distrusted.has(name)) continue;
    node.out.push(note("info", "trusted", `${name} is trusted again`, { node: name }));
  }
  node.out.push({ kind: "changed" });
  node.events.add("coordinator", { kind: "replan", reason: "the trusted nodes have changed" });
}

/** The action to take against an untrusted node, if any. */
function actionFor(node: NodeFacts, trust: Trust, name: string): "move" | "fence" | undefined {
  const policy = policyOf(node);
  if (policy === "warn" || !trust.distrusted.has(name) || !othersLeft(node, trust))
    return undefined;
  const { choices, fencing } = node.definition;
  const canFence = choices.fencingEnabled && fencing.devices.length > 0;
  return policy === "fence" && canFence ? "fence" : "move";
}

/** Some member that runs resources can be trusted. */
function othersLeft(node: NodeFacts, trust: Trust): boolean {
  const { nodes } = node.definition;
  return nodes.some(
    ({ name, role }) => role === "full" && node.members().has(name) && !trust.distrusted.has(name),
  );
}

/** The node attributes that make the policy engine evacuate or fence an untrusted node. */
export function trustAttributes(
  node: NodeFacts,
  trust: Trust,
  name: string,
): Readonly<Record<string, string>> {
  const what = actionFor(node, trust, name);
  if (what === undefined) return {};
  const reason = distrustWords(trust.distrusted.get(name)) ?? "";
  return what === "fence" ? { "#untrusted": reason } : { standby: "on" };
}

function leaveDcRole(node: ThisNode, trust: Trust): void {
  if (node.now < trust.handOverDue || actionFor(node, trust, node.self) === undefined) return;
  trust.handOverDue = node.now + CLOCK_EVERY_MS;
  const to = [...node.members().keys()].sort().find((name) => {
    const votes = node.definition.nodes.find((each) => each.name === name)?.votes ?? 0;
    return votes > 0 && !trust.distrusted.has(name);
  });
  if (to === undefined) return;
  node.out.push(note("warn", "dc-transfer", `${node.self} transfers the DC role to ${to}`, { to }));
  handOver(node, to);
}

// --- Status reports.

/** The reason why resources are moved away from a node, if any. */
export function distrustOf(node: NodeFacts, trust: Trust, name: string): Distrust | undefined {
  if (actionFor(node, trust, name) === undefined) return undefined;
  return trust.distrusted.get(name);
}

export function trustWarnings(node: NodeFacts, trust: Trust): StatusWarning[] {
  const found = [...trust.distrusted].map(([name, why]) => {
    const reason = distrustWords(why) ?? "";
    return warning("UNTRUSTED", { node: name, reason, why }, { node: name });
  });
  for (const [name, offsetMs] of clocks(node, trust).doubtful) {
    found.push(warning("CLOCK_OFF", { node: name, offsetMs }, { node: name }));
  }
  const disks = [...trust.distrusted].flatMap(([name, { code }]) => (code === "DISK" ? name : []));
  return [...found, ...trust.disks.warnings(node, disks)];
}
