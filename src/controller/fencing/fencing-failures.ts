import type { Millis, WallTime } from "../../core/units.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import type { PendingFencing } from "./fencing-types.ts";
import type { OpenFencings } from "./open-fencings.ts";

/** The delay after the first failure. It doubles with each further failure. */
const BACK_OFF_MS: Millis = 5_000;
const BACK_OFF_MAX_MS: Millis = 60_000;

interface Attempt {
  readonly target: string;
  readonly operation: string;
}

interface Failures extends Attempt {
  readonly count: number;
  /** The id of the record that all attempts share. */
  readonly id: string;
  readonly since: WallTime;
  readonly detail: string;
}

/** Whether two attempts have the same aim. Unfencing is counted separately from fencing. */
export function isSameAim(a: Attempt, b: Attempt): boolean {
  return keyOf(a) === keyOf(b);
}

/** The consecutive failures to fence or unfence each node. */
export class FencingFailures {
  readonly #node: NodeFacts;
  readonly #coordinator: Coordinator;
  readonly #open: OpenFencings;
  readonly #failures = new Map<string, Failures>();

  constructor(node: NodeFacts, coordinator: Coordinator, open: OpenFencings) {
    this.#node = node;
    this.#coordinator = coordinator;
    this.#open = open;
  }

  all(): Failures[] {
    return [...this.#failures.values()];
  }

  of(attempt: Attempt): Failures | undefined {
    return this.#failures.get(keyOf(attempt));
  }

  /** Returns the number of failures so far. */
  add({ target, operation, id, startedAt: since }: PendingFencing, detail: string): number {
    const count = (this.of({ target, operation })?.count ?? 0) + 1;
    const failures = { target, operation, count, id, since, detail };
    this.#failures.set(keyOf(failures), failures);
    return count;
  }

  forget(attempt: Attempt): void {
    this.#failures.delete(keyOf(attempt));
  }

  forgetAll(): void {
    this.#failures.clear();
  }

  /** The delay before the next attempt. */
  backOff(attempt: Attempt): Millis {
    const failed = this.of(attempt);
    if (failed === undefined) return 0;
    return Math.min(BACK_OFF_MAX_MS, BACK_OFF_MS * 2 ** Math.min(10, failed.count - 1));
  }

  /** A failure is a problem while the fencing is needed. After that, the checks report a broken device. */
  reconcile(): void {
    const { plan } = this.#coordinator;
    if (plan === undefined || !isDc(this.#node)) return;
    for (const failed of this.#failures.values()) {
      const isAsked = this.#open.all().some((request) => isSameAim(request, failed));
      const isPlanned = plan.actions.some(
        ({ kind, node: target = "", operation }) =>
          kind === "fence" && isSameAim({ target, operation }, failed),
      );
      if (!isAsked && !isPlanned) this.forget(failed);
    }
  }
}

function keyOf({ target, operation }: Attempt): string {
  return operation === "on" ? `on ${target}` : target;
}
