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
  readonly #node: ThisNode;
  readonly #executor: OrderExecutor;
  readonly #status: CollectedStatus;
  #diskSince: Instant | undefined;
  readonly disks = new FailingDisks();
  #isProbing = false;
  #probeDue: Instant;
  #clockDue: Instant;
  /**
   * Each member's wall time at this node's monotonic time 0, which a local clock jump does not
   * affect.
   */
  readonly #clocks = new Map<string, WallTime>();
  /** The members that the DC distrusts, with the reason. */
  #distrusted: ReadonlyMap<string, Distrust> = new Map();
  /** The earliest time for another attempt to transfer the DC role. */
  #handOverDue: Instant = 0;

  constructor(node: ThisNode, executor: OrderExecutor, status: CollectedStatus) {
    this.#node = node;
    this.#executor = executor;
    this.#status = status;
    this.#probeDue = node.now + PROBE_EVERY_MS;
    this.#clockDue = node.now + CLOCK_EVERY_MS;
  }

  nextDeadline(): Instant {
    const disk =
      this.#diskSince === undefined ? Number.POSITIVE_INFINITY : this.#diskSince + DISK_MS;
    return Math.min(this.#clockDue, this.#probeDue, disk);
  }

  writeFailed(message: string): void {
    this.#diskSince ??= this.#node.now;
    this.disks.own = message.split("\n")[0]?.slice(0, 200);
  }

  written(token: number): void {
    if (token === PROBE_TOKEN) this.#isProbing = false;
    this.disks.own = undefined;
    if (this.#diskSince === undefined) return;
    this.#diskSince = undefined;
    setDiskTrouble(this.#node, this.#executor, undefined);
  }

  /** Writes a probe, unless the previous one is still pending. */
  #probeDisk(): void {
    const node = this.#node;
    this.#probeDue = node.now + PROBE_EVERY_MS;
    this.#diskSince ??= node.now;
    if (this.#isProbing) {
      this.disks.own ??= WRITE_HANGS;
      return;
    }
    this.#isProbing = true;
    const bytes = new TextEncoder().encode(String(node.now));
    node.out.push({ kind: "persist", token: PROBE_TOKEN, writes: [{ key: PROBE_KEY, bytes }] });
  }

  /** Schedules an immediate report if the wall clock has jumped. */
  clockRead(before: WallTime): void {
    if (Math.abs(this.#node.clock.lastRead - before) > JUMP_MS) this.#clockDue = this.#node.now;
  }

  tick(): void {
    const node = this.#node;
    if (this.#diskSince !== undefined && node.now >= this.#diskSince + DISK_MS) {
      setDiskTrouble(node, this.#executor, this.disks.own ?? WRITE_HANGS);
      this.#diskSince = Number.POSITIVE_INFINITY;
    }
    if (node.now >= this.#probeDue) this.#probeDisk();
    if (node.now < this.#clockDue) return;
    this.#clockDue = node.now + CLOCK_EVERY_MS;
    const dc = coordinatorOf(node);
    if (dc !== undefined && dc !== node.self) node.send(dc, { t: "clock", wall: node.wall() });
  }

  heardClock(from: string, wall: WallTime): void {
    this.#clocks.set(from, wall - this.#node.now);
  }

  reconcile(): void {
    const node = this.#node;
    this.disks.report(node);
    const before = this.#distrusted;
    if (!isDc(node)) {
      this.#distrusted = new Map();
      this.#clocks.clear();
      return;
    }
    for (const name of this.#clocks.keys()) {
      if (!node.members().has(name)) this.#clocks.delete(name);
    }
    this.#distrusted = this.#judge();
    const isSame =
      before.size === this.#distrusted.size &&
      [...this.#distrusted.keys()].every((n) => before.has(n));
    if (!isSame) this.#reportChange(before);
    this.#leaveDcRole();
  }

  #judge(): Map<string, Distrust> {
    const found = new Map<string, Distrust>();
    for (const [name, offsetMs] of this.#judgeClocks().off)
      found.set(name, { code: "CLOCK_OFF", offsetMs });
    for (const name of this.#node.members().keys()) {
      const detail = reportOf(this.#status.get(name)?.attributes, RECORDS.diskTrouble);
      if (detail !== undefined) found.set(name, { code: "DISK", detail });
    }
    return found;
  }

  #judgeClocks(): ReturnType<typeof judgeClocks> {
    const node = this.#node;
    const own = node.wall() - node.now;
    const offsets = new Map([[node.self, 0]]);
    for (const [name, clock] of this.#clocks) offsets.set(name, Math.round(clock - own));
    return judgeClocks(offsets, node.members().size, limitOf(node));
  }

  #reportChange(before: ReadonlyMap<string, Distrust>): void {
    const node = this.#node;
    for (const [name, why] of this.#distrusted) {
      if (before.has(name)) continue;
      const reason = distrustWords(why);
      node.out.push(
        note("error", "untrusted", `${name} is not trusted: ${reason}`, { node: name }),
      );
    }
    for (const name of before.keys()) {
      if (this.#distrusted.has(name)) continue;
      node.out.push(note("info", "trusted", `${name} is trusted again`, { node: name }));
    }
    node.out.push({ kind: "changed" });
    node.events.add("coordinator", { kind: "replan", reason: "the trusted nodes have changed" });
  }

  /** The action to take against an untrusted node, if any. */
  #actionFor(name: string): "move" | "fence" | undefined {
    const policy = policyOf(this.#node);
    if (policy === "warn" || !this.#distrusted.has(name) || !this.#hasTrustedMember())
      return undefined;
    const { choices, fencing } = this.#node.definition;
    const canFence = choices.fencingEnabled && fencing.devices.length > 0;
    return policy === "fence" && canFence ? "fence" : "move";
  }

  /** Some member that runs resources can be trusted. */
  #hasTrustedMember(): boolean {
    const { nodes } = this.#node.definition;
    return nodes.some(
      ({ name, role }) =>
        role === "full" && this.#node.members().has(name) && !this.#distrusted.has(name),
    );
  }

  /** The node attributes that make the policy engine evacuate or fence an untrusted node. */
  attributesOf(name: string): Readonly<Record<string, string>> {
    const what = this.#actionFor(name);
    if (what === undefined) return {};
    const reason = distrustWords(this.#distrusted.get(name)) ?? "";
    return what === "fence" ? { "#untrusted": reason } : { standby: "on" };
  }

  #leaveDcRole(): void {
    const node = this.#node;
    if (node.now < this.#handOverDue || this.#actionFor(node.self) === undefined) return;
    this.#handOverDue = node.now + CLOCK_EVERY_MS;
    const to = [...node.members().keys()].sort().find((name) => {
      const votes = node.definition.nodes.find((each) => each.name === name)?.votes ?? 0;
      return votes > 0 && !this.#distrusted.has(name);
    });
    if (to === undefined) return;
    node.out.push(
      note("warn", "dc-transfer", `${node.self} transfers the DC role to ${to}`, { to }),
    );
    handOver(node, to);
  }

  /** The reason why resources are moved away from a node, if any. */
  distrustOf(name: string): Distrust | undefined {
    if (this.#actionFor(name) === undefined) return undefined;
    return this.#distrusted.get(name);
  }

  warnings(): StatusWarning[] {
    const found = [...this.#distrusted].map(([name, why]) => {
      const reason = distrustWords(why) ?? "";
      return warning("UNTRUSTED", { node: name, reason, why }, { node: name });
    });
    for (const [name, offsetMs] of this.#judgeClocks().doubtful) {
      found.push(warning("CLOCK_OFF", { node: name, offsetMs }, { node: name }));
    }
    const disks = [...this.#distrusted].flatMap(([name, { code }]) =>
      code === "DISK" ? name : [],
    );
    return [...found, ...this.disks.warnings(this.#node, disks)];
  }

  /** A new DC does not know the clocks of the members yet. */
  collected(): void {
    this.#clockDue = this.#node.now;
  }

  /** The members that the DC distrusts, with the reason. */
  get distrusted(): ReadonlyMap<string, Distrust> {
    return this.#distrusted;
  }
}

function setDiskTrouble(node: ThisNode, executor: OrderExecutor, value: string | undefined): void {
  node.records.enforce(RECORDS.diskTrouble, value, executor.attributes());
}

function limitOf(node: NodeFacts): Millis {
  return propertyOf(node.definition.policy, "clock-offset-limit");
}

function policyOf(node: NodeFacts): TrustPolicy {
  return propertyOf(node.definition.policy, "untrusted-node-policy");
}
