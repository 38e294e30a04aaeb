import type { ServerCheck } from "../model/definition/service-definition.ts";
import type { ServerState } from "../model/network/service-health.ts";
import type { CheckResult } from "./balancer-events.ts";

type Health = Exclude<ServerState, "maintenance">;

/**
 * The state of one server by the results of its checks.
 *
 * | state     | a failure                    | a success                        |
 * |-----------|------------------------------|----------------------------------|
 * | unknown   | down                         | up                               |
 * | up        | suspected (`fall: 1`: down)  |                                  |
 * | suspected | down after `fall` in a row   | up after `rise` in a row         |
 * | down      |                              | up after `rise` in a row         |
 *
 * So a server that fails now and then stays suspected.
 */
export class ServerHealth {
  #state: Health;
  /** Equal results in a row, the last one included. */
  #inRow = 0;
  #lastOk: boolean | undefined;
  /** The reason why the last check failed, if it did. */
  detail: string | undefined;
  /** The last check was refused: nothing listens on the port. */
  isRefused = false;

  /** A server without checks counts as up. */
  constructor(check: ServerCheck | undefined) {
    this.#state = check === undefined ? "up" : "unknown";
  }

  /** Returns a copy for a new definition. */
  withCheck(check: ServerCheck | undefined): ServerHealth {
    const copy = new ServerHealth(check);
    if (check === undefined) return copy;
    copy.#state = this.#state;
    copy.#inRow = this.#inRow;
    copy.#lastOk = this.#lastOk;
    copy.detail = this.detail;
    copy.isRefused = this.isRefused;
    return copy;
  }

  get state(): Health {
    return this.#state;
  }

  /** Counts one result; returns true if the state changed. */
  take(
    { rise, fall }: Pick<ServerCheck, "rise" | "fall">,
    { ok, detail, isRefused }: CheckResult,
  ): boolean {
    this.isRefused = isRefused === true;
    this.#inRow = ok === this.#lastOk ? this.#inRow + 1 : 1;
    this.#lastOk = ok;
    this.detail = ok ? undefined : (detail ?? "the check failed");
    const before = this.#state;
    this.#state = ok ? this.#afterSuccess(rise) : this.#afterFailure(fall);
    return this.#state !== before;
  }

  #afterSuccess(rise: number): Health {
    return this.#state === "unknown" || this.#inRow >= rise ? "up" : this.#state;
  }

  #afterFailure(fall: number): Health {
    if (this.#state === "unknown" || this.#inRow >= fall) return "down";
    return this.#state === "up" ? "suspected" : this.#state;
  }
}
