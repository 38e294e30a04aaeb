import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "pino";
import type { Millis } from "../../core/units.ts";
import { drbdResources } from "../../drbd/drbd-resources.ts";
import type { KeeperPorts } from "../../drbd/record-keeper.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { CopyWatch } from "./copy-watch.ts";

const POLL_MS: Millis = 2_000;

/** Watches the definition's DRBD resources, because LINBIT's agent reports only their role. */
export class DrbdWatch {
  readonly #ports: KeeperPorts;
  readonly #log: Logger;
  /** Keyed by all that identifies the resource. */
  readonly #copies = new Map<string, CopyWatch>();
  #definition: Definition;
  #isRunning = false;

  constructor(ports: KeeperPorts, log: Logger, definition: Definition) {
    this.#ports = ports;
    this.#log = log;
    this.#definition = definition;
    this.configure(definition);
  }

  configure(definition: Definition): void {
    this.#definition = definition;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#copies.size > 0 || drbdResources(this.#definition.policy).length > 0) {
      await this.#poll(this.#definition);
      await sleep(POLL_MS, undefined, { ref: false });
    }
    this.#isRunning = false;
  }

  async #poll(definition: Definition): Promise<void> {
    const wanted = new Map(
      drbdResources(definition.policy).map((each) => [JSON.stringify(each), each]),
    );
    for (const [key, copy] of this.#copies) {
      if (!wanted.has(key) && this.#copies.delete(key)) await copy.close();
    }
    for (const [key, resource] of wanted) {
      if (!this.#copies.has(key))
        this.#copies.set(key, new CopyWatch(this.#ports, this.#log, resource));
    }
    await Promise.all([...this.#copies.values()].map((copy) => copy.poll(definition)));
  }
}
