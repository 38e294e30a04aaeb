import { openFencing } from "../../cib/away-nodes.ts";
import { note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { type DeviceUse, levelsFor, switchesPower } from "../../fencing/device-use.ts";
import { warning } from "../../health/warning.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { ClusterStatus, NodeStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type InputWait, waitFor } from "../holds/hold-rules.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { DeviceTrust } from "./device-trust.ts";
import type { FenceAgents } from "./fence-agents.ts";
import type { FencingFailures } from "./fencing-failures.ts";
import { fencingsOver } from "./fencing-records.ts";
import type { FencingResults } from "./fencing-results.ts";
import type { Liveness } from "./liveness.ts";
import { fencedBoot } from "./member-records.ts";
import type { Overlaps } from "./overlaps.ts";

/*
 * Fencing is final. A member that is recorded as off is asked which resources that require fencing it still runs from
 * the fenced boot (`stale-copies.ts` answers). Nothing is planned until it has answered.
 *
 * - None: the record ends, and the node joins. Copies that it stopped only after the record count as an overlap.
 * - Some: the record stays open, so that a later DC asks again, and the overlap is committed. The planner never sees
 *   these copies, so `multiple-active` cannot choose one. It sees an unclean node if something can cut its power, and
 *   otherwise an offline one, which is told to stop them.
 */

const ASK_AGAIN_MS: Millis = 1_000;

/** The time for a distrusted device to regain trust, by reporting the node as on. */
const TRUST_MS: Millis = 5_000;

/** A member whose fencing record is still open. */
interface ReturnedNode {
  /** The id of that record. */
  readonly id: string;
  readonly incarnation: number;
  readonly since: Instant;
  askAt: Instant;
  answer?: Extract<NodeMessage, { t: "still-active" }>;
  /** How its stale copies are to end, once that is decided. */
  course?: "fence" | "stop" | undefined;
}

interface ReturnedNodesDeps {
  readonly node: ThisNode;
  readonly results: FencingResults;
  readonly failures: FencingFailures;
  readonly agents: FenceAgents;
  readonly trust: DeviceTrust;
  readonly liveness: Liveness;
  readonly overlaps: Overlaps;
}

/** The DC's side of that exchange. */
export class ReturnedNodes {
  readonly #node: ThisNode;
  readonly #results: FencingResults;
  readonly #failures: FencingFailures;
  readonly #agents: FenceAgents;
  readonly #trust: DeviceTrust;
  readonly #liveness: Liveness;
  readonly #overlaps: Overlaps;
  /** The members that are recorded as off. */
  readonly #members = new Map<string, ReturnedNode>();

  constructor(deps: ReturnedNodesDeps) {
    this.#node = deps.node;
    this.#results = deps.results;
    this.#failures = deps.failures;
    this.#agents = deps.agents;
    this.#trust = deps.trust;
    this.#liveness = deps.liveness;
    this.#overlaps = deps.overlaps;
  }

  /** The open fencing records of members, marked as over. */
  openRecords(): FencingRecord[] {
    // A node that was fenced just now is still in the view until its fencing has been reported.
    const told = new Set(this.#results.records().map(({ id }) => id));
    const records = fencingsOver(this.#node.cib.fencing, this.#node.members().keys());
    return records.filter(({ id }) => !told.has(id));
  }

  /** Whether the fencing record of a member may end. */
  mayRejoin(name: string): boolean {
    if (!this.#node.definition.choices.fencingEnabled) return true;
    return this.#returnOf(name)?.answer?.resources.length === 0;
  }

  /** Whether a member has answered that it runs stale copies. */
  isKeptOut(name: string): boolean {
    return this.#returnOf(name)?.answer?.remedy !== undefined;
  }

  /** Whether the DC has a record that the node is off, and no answer from it that ends the record. */
  mayRunStaleCopies(name: string): boolean {
    return (
      isDc(this.#node) &&
      openFencing(this.#node.cib.fencing, name) !== undefined &&
      !this.mayRejoin(name)
    );
  }

  #returnOf(name: string): ReturnedNode | undefined {
    const known = this.#members.get(name);
    if (known === undefined || known.incarnation !== this.#node.members().get(name))
      return undefined;
    return known.id === openFencing(this.#node.cib.fencing, name)?.id ? known : undefined;
  }

  reconcile(): void {
    const node = this.#node;
    const returned = this.#members;
    const { by, now } = node;
    const records = isDc(node) ? this.openRecords() : [];
    for (const name of returned.keys()) {
      const isOpen = records.some(({ target }) => target === name);
      if (!isOpen || this.#returnOf(name) === undefined) returned.delete(name);
    }
    for (const record of records) {
      const { id, target } = record;
      const incarnation = node.members().get(target)!;
      const known: ReturnedNode = returned.get(target) ?? {
        id,
        incarnation,
        since: now,
        askAt: now,
      };
      returned.set(target, known);
      const course = this.#courseFor(record, known);
      if (course !== known.course) replan(node, target);
      else if (now < known.askAt) continue;
      known.course = course;
      known.askAt = now + ASK_AGAIN_MS;
      if (this.mayRejoin(target)) continue;
      const fenced = { id, incarnation: record.incarnation, boot: fencedBoot(node, record) };
      const ageMs = node.wall() - (record.finishedAt ?? record.startedAt);
      node.send(target, {
        t: "counted-off",
        by: by!,
        ...fenced,
        ageMs,
        mustStop: course === "stop",
      });
    }
  }

  #courseFor(
    record: FencingRecord,
    { answer, course, since }: ReturnedNode,
  ): ReturnedNode["course"] {
    const { target } = record;
    if (answer?.remedy === undefined) return undefined;
    if (answer.remedy === "watchdog") return "fence";
    if (
      answer.remedy === "stop" ||
      course === "stop" ||
      this.#failures.of({ target, operation: "off" })
    )
      return "stop";
    const levels = levelsFor(withAgentFacts(this.#node, this.#agents), target).filter((level) =>
      level.some(({ device }) => switchesPower(device)),
    );
    if (levels.length === 0 || this.#isIsolation(record)) return "stop";
    const isTrusted = ({ device }: DeviceUse): boolean =>
      !this.#trust.isDistrusted(device.name, target);
    const isReady =
      !this.#liveness.isOpen(target) && levels.some((level) => level.every(isTrusted));
    if (course === "fence" || isReady) return "fence";
    return this.#node.now < since + TRUST_MS ? undefined : "stop";
  }

  /** The fencing was never meant to cut the power. */
  #isIsolation(record: FencingRecord): boolean {
    const names = record.device?.split(" + ") ?? [];
    const used = withAgentFacts(this.#node, this.#agents).devices.filter(({ name }) =>
      names.includes(name),
    );
    return used.length > 0 && !used.some(switchesPower);
  }

  answered(from: string, answer: Extract<NodeMessage, { t: "still-active" }>): void {
    const node = this.#node;
    const { id, remedy } = answer;
    const known = this.#returnOf(from);
    const sender = from === node.self ? node.incarnation : node.incarnations.get(from);
    if (known?.id !== id || known.incarnation !== sender) return;
    if (remedy !== known.answer?.remedy) replan(node, from);
    known.answer = answer;
    const isIsolated = this.#isIsolation(openFencing(node.cib.fencing, from)!);
    // A node that was only cut off from its storage is expected to stop its resources afterwards.
    const copies = [...answer.resources, ...(isIsolated ? [] : (answer.stopped ?? []))];
    if (copies.length === 0 || this.#overlaps.of(from)?.id === id) return;
    const resources = [...new Set(copies.map(resourceIdOf))];
    this.#overlaps.add(from, { id, foundAt: node.wall(), isIsolated, resources });
    const message = `${from} was recorded as off, but has returned with ${resources.join(", ")} still running`;
    node.out.push(note("error", "fencing-overlap", message, { node: from, resources }));
  }

  /** The hold `COUNTED_OFF`. */
  wait(): InputWait | undefined {
    const names = this.#node.definition.nodes
      .map(({ name }) => name)
      .filter((name) => this.isKeptOut(name) || this.#overlaps.unresolved(name));
    const wait = waitFor(names);
    const resources = names.flatMap((name) => this.#overlaps.unresolved(name)?.resources ?? []);
    const apply: InputWait["apply"] = (status) => this.#withoutStaleCopies(status);
    return wait && { ...wait, resources, apply };
  }

  /** The planner's input without the stale copies. */
  #withoutStaleCopies(status: ClusterStatus): ClusterStatus {
    const nodes = status.nodes.map((each): NodeStatus => {
      const { name } = each;
      if (!this.isKeptOut(name))
        return !each.member && this.#overlaps.unresolved(name) ? { ...each, history: [] } : each;
      if (this.#members.get(name)?.course !== "fence") {
        return {
          ...each,
          member: false,
          daemonOnline: false,
          join: "down",
          expected: "down",
          history: [],
        };
      }
      const reason = "it was recorded as off, but has returned with resources running";
      const attributes = new Map(Object.entries({ "#untrusted": reason, "#stale-copies": "true" }));
      return { ...each, attributes, history: [] };
    });
    return { ...status, nodes };
  }

  warnings(): StatusWarning[] {
    return this.#node.definition.nodes.flatMap(({ name: target }) => {
      const overlap = this.#overlaps.of(target);
      if (overlap === undefined) return [];
      const isStopping = this.#returnOf(target)?.course === "stop";
      const isOpen = this.isKeptOut(target) || this.#overlaps.unresolved(target);
      const state = isStopping ? "stopping" : isOpen ? "fencing" : "over";
      const { resources, foundAt } = overlap;
      const severity = state === "over" ? "warn" : "error";
      return warning(
        "FENCING_OVERLAP",
        { target, resources, foundAt, state },
        { node: target, severity },
      );
    });
  }

  get isEmpty(): boolean {
    return this.#members.size === 0;
  }

  isToBeFenced(name: string): boolean {
    return this.#members.get(name)?.course === "fence";
  }

  nextDeadline(): Instant | undefined {
    return earliest([...this.#members.values()].map(({ askAt }) => askAt));
  }
}

function replan(node: ThisNode, name: string): void {
  const reason = `${name} is back, although it was recorded as off`;
  node.events.add("coordinator", { kind: "replan", reason });
}
