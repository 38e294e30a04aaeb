import type { ThisNode } from "../contracts/this-node.ts";
import type { PendingFencing } from "./fencing-types.ts";

/** The fencing requests that await their result, by key. */
export class OpenFencings {
  readonly #node: ThisNode;
  readonly #requests = new Map<string, PendingFencing>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  all(): PendingFencing[] {
    return [...this.#requests.values()];
  }

  /** The requests for a target. */
  of(target: string): PendingFencing[] {
    return this.all().filter((each) => each.target === target);
  }

  get(key: string): PendingFencing | undefined {
    return this.#requests.get(key);
  }

  /** Adds a request, or replaces the one with the same key. */
  add(request: PendingFencing): void {
    this.#requests.set(request.key, request);
  }

  remove(key: string): void {
    this.#requests.delete(key);
  }

  /** Withdraws fencings that the newest plan no longer needs, unless another request has the same target. */
  withdraw(keys: readonly string[]): void {
    const isUnwanted = ({ key }: PendingFencing): boolean => keys.includes(key);
    const unwanted = this.all().filter(isUnwanted);
    for (const target of new Set(unwanted.map((request) => request.target))) {
      if (!this.of(target).every(isUnwanted)) continue;
      const why = `the fencing of ${target} is no longer needed`;
      this.#node.events.add("fencer", { kind: "withdraw", target, why });
    }
  }

  /** Withdraws all waiting fencings except manual ones, because the other nodes may be serving without this one. */
  withdrawAutomatic(): void {
    this.withdraw(this.all().flatMap(({ key, byHand }) => (byHand === true ? [] : key)));
  }
}
