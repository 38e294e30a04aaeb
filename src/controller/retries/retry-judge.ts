import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { FailedResource, RememberedFailure } from "../state/failed-resources.ts";
import { disturbs, gainedNodes, withoutFailures } from "../state/forgotten-failures.ts";
import type { RetryPorts } from "./retry-ports.ts";
import type { RetrySchedule } from "./retry-schedule.ts";

/** A simulation in which a resource's failures are cleared on some of the nodes. */
interface Trial {
  readonly id: string;
  readonly failures: readonly RememberedFailure[];
  /** Whether the trial covers all nodes with a failure, not only those untried in this round. */
  readonly isWhole: boolean;
}

/** The most plans in one search. The remaining resources wait for the next search. */
const QUESTIONS_MAX = 64;

/**
 * Uses the policy engine to find the resources that could run without their failures and without disturbing any
 * active resource. Resources are simulated together, and separately only if that causes a disturbance.
 */
export class RetryJudge {
  readonly #ports: Pick<RetryPorts, "now" | "wall" | "input" | "ask">;
  readonly #schedule: RetrySchedule;
  readonly #inForce: Plan;
  readonly #done: (heldOff: ReadonlySet<string>) => void;
  readonly #heldOff = new Set<string>();
  #failed: readonly FailedResource[] = [];
  #isDropped = false;
  #rest: readonly Trial[] = [];
  #asked = 0;
  #open = 0;

  constructor(
    ports: Pick<RetryPorts, "now" | "wall" | "input" | "ask">,
    schedule: RetrySchedule,
    inForce: Plan,
    done: (heldOff: ReadonlySet<string>) => void,
  ) {
    this.#ports = ports;
    this.#schedule = schedule;
    this.#inForce = inForce;
    this.#done = done;
  }

  begin(failed: readonly FailedResource[]): void {
    const trials = failed.map(({ id, failures }): Trial => {
      const tried = this.#schedule.triedNodes(id);
      const untried = failures.filter(({ node }) => !tried.has(node));
      if (untried.length > 0) {
        return { id, failures: untried, isWhole: untried.length === failures.length };
      }
      this.#schedule.endRound(id);
      return { id, failures, isWhole: true };
    });
    this.#rest = trials.filter(({ isWhole }) => !isWhole);
    this.#failed = failed;
    this.#open += 1;
    this.#ask(trials);
    this.#close();
  }

  /** Ignores all outstanding answers. */
  drop(): void {
    this.#isDropped = true;
  }

  #ask(trials: readonly Trial[]): void {
    if (trials.length === 0 || this.#asked === QUESTIONS_MAX) return;
    const input = this.#ports.input();
    if (input === undefined) return;
    const [policy, status, ...more] = input;
    const forgotten = trials.flatMap(({ failures }) => failures);
    this.#asked += 1;
    this.#open += 1;
    const without = {
      ...withoutFailures(status, forgotten, this.#inForce),
      staysPut: true,
    };
    this.#ports.ask([policy, without, ...more], (wanted) => {
      if (this.#isDropped) return;
      if (wanted !== undefined) this.#judge(trials, wanted);
      this.#close();
    });
  }

  #judge(trials: readonly Trial[], wanted: Plan): void {
    if (disturbs(wanted, this.#inForce)) {
      for (const part of smaller(trials)) this.#ask(part);
      return;
    }
    for (const { id, failures } of trials) {
      const names = new Set(failures.map(({ resource }) => resourceIdOf(resource)));
      const gained = gainedNodes(wanted, this.#inForce, names);
      if (gained.length === 0 || this.#heldOff.has(id)) continue;
      const there = failures.filter(({ node }) => gained.includes(node));
      const { nodes, ageMs } = summaryOf(there.length > 0 ? there : failures, this.#ports.wall);
      this.#heldOff.add(id);
      this.#schedule.heldOff(this.#ports.now, id, nodes, ageMs);
    }
  }

  /** Completes a query. After the last one, the nodes that were already tried are considered again. */
  #close(): void {
    this.#open -= 1;
    if (this.#open > 0) return;
    const again = this.#rest.filter(({ id }) => !this.#heldOff.has(id)).map(({ id }) => id);
    this.#rest = [];
    if (again.length === 0) {
      this.#done(this.#heldOff);
      return;
    }
    for (const id of again) this.#schedule.endRound(id);
    const trials = this.#failed.filter(({ id }) => again.includes(id));
    this.#open += 1;
    this.#ask(trials.map((each) => ({ ...each, isWhole: true })));
    this.#close();
  }
}

/** The nodes with failures, and the age of the latest failure. */
export function summaryOf(failures: readonly RememberedFailure[], wall: WallTime) {
  const nodes = [...new Set(failures.map(({ node }) => node))];
  return { nodes, ageMs: wall - 1_000 * Math.max(...failures.map(({ at }) => at)) };
}

/** Splits the trials in half, or a single trial by node. Returns nothing if they cannot be split. */
function smaller(trials: readonly Trial[]): Trial[][] {
  const [first, second] = trials;
  if (first === undefined) return [];
  if (second !== undefined) {
    const half = Math.ceil(trials.length / 2);
    return [trials.slice(0, half), trials.slice(half)];
  }
  const nodes = [...new Set(first.failures.map(({ node }) => node))];
  if (nodes.length < 2) return [];
  return nodes.map((node) => [
    { ...first, failures: first.failures.filter((each) => each.node === node) },
  ]);
}
