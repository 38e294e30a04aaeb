import { note } from "../../core/note.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { RetryInput } from "../contracts/machine-inputs.ts";
import {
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

/** Orders that nobody awaits an answer to. */
const KEY = "retry";

/** Stops have pauses of their own: `web#stop`. */
const STOP = "#stop";

/**
 * Tries again what only its failures keep off, without a person. The coordinator does that beside its
 * plans, which stay Pacemaker's.
 *
 * 1. Once nothing is left to do, it asks the policy engine what would run if the failures of a
 *    resource were forgotten. If more of it would, and nothing that is active would be touched, the
 *    resource is held off by its failures alone, and is tried when its pause is over.
 * 2. To try is to have one node forget the failures: everything after that is the policy engine's
 *    decision. What fails again is where it was, so nothing else moves.
 *    While it lasts, what is active stays put: no resource is moved to make room for one that may
 *    fail again. Once it runs, a plan without that rule follows.
 * 3. A stop that failed is planned again. Nothing starts elsewhere before it has succeeded.
 * 4. Each try is noted in an attribute of its node, for the next coordinator to go on from.
 */
export class FailureRetries {
  readonly #ports: RetryPorts;
  readonly #schedule = new RetrySchedule();
  readonly routine = new RetryRoutine();
  /** All has settled, and what is held off has not been looked for since. */
  #isNews = false;
  #judge: RetryJudge | undefined;
  /** Failures by the schedule's names, as they were when all had settled. */
  #failures = new Map<string, readonly RememberedFailure[]>();
  /** Failed stops that are being tried again. */
  #stops: readonly RememberedFailure[] = [];
  #surroundings: Surroundings | undefined;
  /** What is being tried: nothing is to move for it. */
  #tried: readonly RememberedFailure[] = [];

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
        return [{ kind: "replan", reason: "a failed stop was not to be tried again" }];
      }
      if (this.#endTry(plan)) return [{ kind: "replan", reason: "what failed runs again" }];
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

  /** What the policy engine gets instead of the status as collected. */
  prepared(status: ClusterStatus): ClusterStatus {
    const prepared = withStopsWanted(status, this.#stops);
    return this.#tried.length > 0 ? { ...prepared, staysPut: true } : prepared;
  }

  /** When a primitive is tried again; undefined: its failures hold it off nowhere. */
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

  /** True: what was tried runs, so that others may make room for it. */
  #endTry({ placements }: Plan): boolean {
    const names = new Set(this.#tried.map(({ resource }) => resourceIdOf(resource)));
    this.#tried = [];
    return placements.some(
      ({ resource, current }) => names.has(resourceIdOf(resource)) && current.nodes.length > 0,
    );
  }

  /** True: a stop was to be tried and was not planned; what is planned must be so without it. */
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

  /** Begins the pauses anew where something has changed that may have been the cause. */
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
      if (name.endsWith(STOP)) stops.push(...there);
      else outputs.push(...distinct(there).map((each) => forget(each, isActive(plan, each))));
    }
    if (tried.length > 0) {
      this.routine.began(tried);
      this.#tried = tried;
    }
    if (stops.length === 0) return outputs;
    this.#stops = stops;
    return [...outputs, { kind: "replan", reason: "a stop that failed is tried again" }];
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

/** What is known of something inactive is forgotten as a whole, so that a probe looks first. */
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

/** One of several failures of the same resource on the same node. */
function distinct(failures: readonly RememberedFailure[]): RememberedFailure[] {
  const known = new Map(failures.map((each) => [`${each.node} ${each.resource}`, each]));
  return [...known.values()];
}
