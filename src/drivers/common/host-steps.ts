import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { ControlClient } from "../../io/control/control-client.ts";
import { connectControl } from "../../io/control/control-client.ts";
import type { CommonSteps } from "../../replication/step-procedure.ts";
import type { Driven } from "./agent-calls.ts";
import type { RuntimeFiles } from "./runtime-files.ts";

/** A frozen daemon must not block the agent. */
const REQUEST = { timeoutMs: 3_000 };

/** A connection to the daemon that is opened again after a failure. */
export class DaemonLink {
  readonly #runDir: string;
  #client: ControlClient | undefined;

  constructor(env: NodeJS.ProcessEnv) {
    this.#runDir = env["PACELINE_RUN_DIR"] ?? "/run/paceline";
  }

  /** Returns undefined on any failure. */
  async ask<Result>(
    request: (client: ControlClient) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await request(this.#client ?? (await this.#connect()));
    } catch {
      this.close();
      return undefined;
    }
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  async #connect(): Promise<ControlClient> {
    const client = await connectControl({
      runDir: this.#runDir,
      claim: { author: "agent", isAgent: true },
    });
    this.#client = client;
    // The daemon closes idle connections, and may restart during a long action.
    void client.closed.then(() => this.#client === client && this.close());
    return client;
  }
}

export function hostSteps(daemon: DaemonLink, files: RuntimeFiles): Driven<CommonSteps<string>> {
  return {
    record: (request) =>
      daemon.ask((client) => client.request({ method: "record", ...request }, REQUEST)),
    async publish(attributes) {
      const requests = Object.entries(attributes).map(([name, value]) => {
        const change =
          value === "" ? ({ action: "delete" } as const) : ({ action: "set", value } as const);
        return { method: "attribute", scope: "transient", name, ...change } as const;
      });
      await daemon.ask((client) =>
        Promise.all(requests.map((each) => client.request(each, REQUEST))),
      );
    },
    now: () => performance.now(),
    pause: (ms) => sleep(ms),
    randomHex: (bytes) => randomBytes(bytes).toString("hex"),
    recall: (mark) => files.recall(mark),
    remember: (mark, value) => files.remember(mark, value),
    forget: (...marks) => files.forget(...marks),
    hasLasted: (timer, ms) => files.hasLasted(timer, ms),
  };
}
