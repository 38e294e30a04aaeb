import { note } from "../../core/note.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { RetryInput } from "../contracts/machine-inputs.ts";
import { type InputWait, waitFor } from "../holds/hold-rules.ts";
import {
  blockFailures,
  type FailedResource,
  failedResources,
  failedStops,
  type RememberedFailure,
} from "../state/failed-resources.ts";
import { isActive, withStopsWanted } from "../state/forgotten-failures.ts";
import { RetryJudge, summaryOf } from "./retry-judge.ts";
import { latestMemory, outdatedMemories, writeMemory } from "./retry-memory.ts";
import type { RetryOutput, RetryPorts } from "./retry-ports.ts";
import { RetryRoutine } from "./retry-routine.ts";
import { type RetryNews, RetrySchedule } from "./retry-schedule.ts";
import { isBetter, type Surroundings, surroundingsOf } from "./retry-surroundings.ts";

/** The key of orders whose answers are ignored. */
const KEY = "retry";

/** Stops have their own schedule, under a name such as `web#stop`. */
const STOP = "#stop";

/**
 * Automatically retries resources that are stopped only because of their failures. The DC does this outside the
 * policy engine, whose plans remain the same as Pacemaker's.
 *
 * 1. When the cluster has settled, the DC plans as if a resource's failures were cleared. If more instances would
 *    run and no active resource would be disturbed, the resource is "held off", and is retried after its back-off.
 * 2. A retry clears the failures on one node, and the policy engine decides the rest. Another failure restores the
 *    previous state. During the retry, no active resource moves to make room for one that may fail again. Once it
 *    runs, a plan without that restriction follows.
 * 3. A failed stop is planned again. Nothing starts elsewhere until it succeeds.
 * 4. Each retry is recorded in a node attribute, so that the next DC continues the back-off.
 */
export class FailureRetries {
  readonly #ports: RetryPorts;
  readonly #schedule = new RetrySchedule();
  readonly routine = new RetryRoutine();
  /** The cluster has settled since the last search for held-off resources. */
  #isNews = false;
  #judge: RetryJudge | undefined;
  /** The failures when the cluster last settled, by their names in the schedule. */
  #failures = new Map<string, readonly RememberedFailure[]>();
  /** Failed stops that are being tried again. */
  #stops: readonly RememberedFailure[] = [];
  #surroundings: Surroundings | undefined;
  /** The failures being retried. No resource may move for them. */
  #tried: readonly RememberedFailure[] = [];
  #triedWith: RetryPorts["operatorInput"] = [];

  constructor(ports: RetryPorts) {
    this.#ports = ports;
  }

  nextDeadline(): Instant | undefined {
    if (this.#ports.settledPlan() === undefined) return undefined;
    if (this.#isNews) return this.#ports.now;
    return this.#judge === undefined ? this.#schedule.nextDeadline() : undefined;
  }

  step(input: RetryInput): RetryOutput[] {
    switch (input.kind) {
      case "tick":
        return this.#tick();
      case "settled":
        this.#isNews = true;
        return [];
      case "result":
        return this.#result(input.result);
      case "answer":
        input.take(input.plan);
        return this.#tick();
      case "fencing-failed":
        this.#fencingFailed(input.node);
        return [];
      case "cleaned-up":
        this.#schedule.changed(this.#ports.now);
        return [];
      case "role-ended":
        this.#roleEnded();
        return [];
    }
  }

  #tick(): RetryOutput[] {
    const plan = this.#ports.settledPlan();
    if (plan === undefined) return [];
    const outputs: RetryOutput[] = [];
    if (this.#isNews) {
      this.#isNews = false;
      if (this.#endStops()) {
        return [{ kind: "replan", reason: "the retry of a failed stop was not planned" }];
      }
      if (this.#endTry(plan))
        return [{ kind: "replan", reason: "a failed resource is running again" }];
      outputs.push(...this.#look());
      this.#findHeldOff(plan);
    }
    if (this.#judge === undefined) outputs.push(...this.#try(plan));
    return [...outputs, ...this.#schedule.takeNews().map(newsNote)];
  }

  #result({ node, resource, record }: OperationResult): RetryOutput[] {
    const isIt = (stop: RememberedFailure) => stop.node === node && stop.resource === resource;
    if (record.operation !== "stop" || !this.#stops.some(isIt)) return [];
    if (record.rc === 0 && record.status === 0) {
      const order = { kind: "clear-failcount", key: KEY, resource, operation: "stop" } as const;
      return [{ kind: "order", node, order }];
    }
    this.#stops = this.#stops.filter((stop) => !isIt(stop));
    return [];
  }

  #fencingFailed(node: string): void {
    const { statuses } = this.#ports;
    if (!statuses.isMember(node)) return;
    const rest = this.#stops.filter((stop) => stop.node !== node);
    this.#stops = [...rest, ...failedStops(this.#ports.policy(), statuses.get(node))];
    this.routine.began(this.#stops);
  }

  /** Rule 3: the planner's input, in which the stops that are being retried have not failed. */
  prepared(status: ClusterStatus): ClusterStatus {
    return withStopsWanted(status, this.#stops);
  }

  /** Rule 2: the hold `RETRYING`. */
  wait(policy: PolicyDefinition): InputWait | undefined {
    const wait = waitFor(new Set(this.#tried.map(({ node }) => node)));
    if (wait === undefined) return undefined;
    // An operator's change, and its preview, must not wait for the retry.
    const isChanged =
      policy !== this.#ports.policy() ||
      this.#ports.operatorInput.some((each, index) => each !== this.#triedWith[index]);
    return isChanged ? undefined : { ...wait, apply: (status) => ({ ...status, staysPut: true }) };
  }

  /** The time of a primitive's next retry; undefined if it is not held off. */
  nextTry(primitive: string): WallTime | undefined {
    const { now, wall } = this.#ports;
    const dues = [...this.#failures].flatMap(([name, failures]) => {
      const isIts = failures.some(({ resource }) => resourceIdOf(resource) === primitive);
      return (isIts ? this.#schedule.nextTry(name) : undefined) ?? [];
    });
    return dues.length === 0 ? undefined : wall + Math.max(0, Math.min(...dues) - now);
  }

  #roleEnded(): void {
    this.#schedule.forgetAll();
    this.#judge?.drop();
    this.#judge = undefined;
    this.routine.ended();
    this.#isNews = false;
    this.#stops = [];
    this.#tried = [];
    this.#surroundings = undefined;
  }

  /** Ends the retry. Returns true if the resource runs, so that others may now move for it. */
  #endTry({ placements }: Plan): boolean {
    const names = new Set(this.#tried.map(({ resource }) => resourceIdOf(resource)));
    this.#tried = [];
    return placements.some(
      ({ resource, current }) => names.has(resourceIdOf(resource)) && current.nodes.length > 0,
    );
  }

  /** Ends the retry of stops. Returns true if one was not planned, so that a plan without the retry is needed. */
  #endStops(): boolean {
    const tried = this.#stops;
    this.#stops = [];
    return tried.some(({ node, resource, failedStop }) => {
      const history = this.#ports.statuses.get(node)?.history;
      const operations = history?.find((entry) => entry.resource === resource)?.operations ?? [];
      return operations.some(({ operation, callId }) => {
        return operation === "stop" && callId === failedStop;
      });
    });
  }

  /** Resets the back-off after a change that may have removed the cause of the failures. */
  #look(): RetryOutput[] {
    const { now, wall, statuses, definitionVersion } = this.#ports;
    const surroundings = surroundingsOf(statuses, definitionVersion);
    if (this.#surroundings !== undefined && isBetter(surroundings, this.#surroundings)) {
      this.#schedule.changed(now);
    }
    this.#surroundings = surroundings;
    return outdatedMemories(statuses, wall).map(({ node, name }) => {
      return { kind: "order", node, order: { kind: "set-attribute", name, value: null } };
    });
  }

  #findHeldOff(plan: Plan): void {
    const { now, wall, statuses } = this.#ports;
    this.routine.ended();
    const failed = failedResources(this.#ports.policy(), plan, statuses);
    const stops = blockedStops(plan, failed);
    for (const each of blockFailures(this.#ports.policy(), this.#ports.blocks(), statuses)) {
      const name = resourceIdOf(each.resource) + STOP;
      stops.set(name, [...(stops.get(name) ?? []), each]);
    }
    this.#failures = new Map(failed.map(({ id, failures }) => [id, failures]));
    for (const [name, failures] of stops) this.#failures.set(name, failures);
    for (const name of this.#failures.keys()) this.#resume(name);
    for (const [name, failures] of stops) {
      if (this.#schedule.triedNodes(name).size > 0) this.#schedule.endRound(name);
      const { nodes, ageMs } = summaryOf(failures, wall);
      this.#schedule.heldOff(now, name, nodes, ageMs);
    }
    this.#judge?.drop();
    const judge = new RetryJudge(this.#ports, this.#schedule, plan, (starts) => {
      this.#judge = undefined;
      this.#schedule.keepOnly(this.#ports.now, new Set([...stops.keys(), ...starts]));
    });
    this.#judge = judge;
    judge.begin(failed);
  }

  #resume(name: string): void {
    if (this.#schedule.knows(name)) return;
    const { now, wall, statuses } = this.#ports;
    const memory = latestMemory(statuses, name, wall);
    if (memory !== undefined) this.#schedule.resume(now, name, memory);
  }

  #try(plan: Plan): RetryOutput[] {
    const { now, wall } = this.#ports;
    const outputs: RetryOutput[] = [];
    const stops: RememberedFailure[] = [];
    const tried: RememberedFailure[] = [];
    for (const { resource: name, nodes, round } of this.#schedule.takeDue(now)) {
      const failures = this.#failures.get(name) ?? [];
      const there = failures.filter(({ node }) => nodes.includes(node));
      for (const node of nodes.slice(0, 1)) {
        outputs.push({ kind: "order", node, order: writeMemory(name, round + 1, wall) });
      }
      tried.push(...there);
      outputs.push(...there.flatMap(stopAgain));
      if (name.endsWith(STOP)) stops.push(...there.filter(({ block }) => block === undefined));
      else outputs.push(...distinct(there).map((each) => forget(each, isActive(plan, each))));
    }
    if (tried.length > 0) this.routine.began(tried);
    // A node retries the stop of its blocked instance without a plan.
    const planned = tried.filter(({ block }) => block === undefined);
    if (planned.length > 0) {
      this.#tried = planned;
      this.#triedWith = this.#ports.operatorInput;
    }
    if (stops.length === 0) return outputs;
    this.#stops = stops;
    return [...outputs, { kind: "replan", reason: "retrying a failed stop" }];
  }
}

function newsNote({ resource: name, tries }: RetryNews) {
  const [resource = name, stop] = name.split("#");
  const what = stop === undefined ? resource : `the stop of ${resource}`;
  const message =
    tries === 0
      ? `${what} failed and is retried automatically, with growing pauses`
      : `${what} still fails after ${tries} more tries`;
  return note("warn", "retry", message, { resource, tries });
}

/** No plan contains the stop of an instance that its node has blocked. */
function stopAgain({ node, resource, block: id }: RememberedFailure): RetryOutput[] {
  return id === undefined
    ? []
    : [{ kind: "order", node, order: { kind: "unblock", resource, id } }];
}

/** The whole history of an inactive resource is cleared, so that it is probed first. */
function forget({ node, resource }: RememberedFailure, active: boolean): RetryOutput {
  const kind = active ? "clear-failcount" : "forget";
  return { kind: "order", node, order: { kind, key: KEY, resource } };
}

/** Failed stops that keep an instance blocked, by the schedule's name of their resource. */
function blockedStops(
  plan: Plan,
  failed: readonly FailedResource[],
): Map<string, RememberedFailure[]> {
  const blocked = { ...plan, placements: plan.placements.filter((each) => each.blocked) };
  const found = new Map<string, RememberedFailure[]>();
  for (const { id, failures } of failed) {
    const stops = failures.filter(
      (each) => each.failedStop !== undefined && isActive(blocked, each),
    );
    if (stops.length > 0) found.set(id + STOP, stops);
  }
  return found;
}

/** Keeps one failure per resource and node. */
function distinct(failures: readonly RememberedFailure[]): RememberedFailure[] {
  const known = new Map(failures.map((each) => [`${each.node} ${each.resource}`, each]));
  return [...known.values()];
}
