import { assert } from "../../core/assert.ts";
import type { Millis } from "../../core/units.ts";
import type { Observation } from "../../replication/redis/redis-steps.ts";
import { succeeds } from "../common/driver-attempts.ts";
import type { RedisHost } from "./redis-host.ts";
import { OBSERVING, ServerFacts } from "./redis-observation.ts";
import { type Command, type Login, type RedisSession, Refusal } from "./redis-session.ts";

/** The local server during one call of the agent. */
export class RedisObserver {
  readonly host: RedisHost;
  readonly #session: RedisSession;
  #facts: ServerFacts | undefined;

  constructor(host: RedisHost, session: RedisSession) {
    this.host = host;
    this.#session = session;
  }

  /** Those of the last observation that the server answered. */
  get facts(): ServerFacts {
    assert(this.#facts !== undefined, "the server has answered");
    return this.#facts;
  }

  get logins(): Login[] {
    return this.host.passwords().map((password) => ({ user: "default", password }));
  }

  async observe(timeoutMs?: Millis): Promise<Observation> {
    if (this.host.pid() === undefined) return { state: "down" };
    try {
      this.#facts = new ServerFacts(await this.#send(OBSERVING, timeoutMs));
      this.host.rememberPassword(this.#facts.setting("requirepass", "latin1"));
      return this.#facts.server;
    } catch (error) {
      if (this.host.pid() === undefined) return { state: "down" };
      return error instanceof Refusal
        ? { state: "refusing", reason: error.message }
        : { state: "silent" };
    }
  }

  /** Returns false on any failure. */
  run(...commands: readonly Command[]): Promise<boolean> {
    return succeeds(() => this.#send(commands));
  }

  #send(commands: readonly Command[], timeoutMs?: Millis): Promise<unknown[]> {
    return this.#session.send({ path: this.host.socket() }, this.logins, commands, timeoutMs);
  }
}
