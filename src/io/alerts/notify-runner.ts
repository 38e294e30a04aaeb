import { mkdirSync, readFileSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import { isFields } from "../../core/json-fields.ts";
import type { Millis } from "../../core/units.ts";
import {
  NOTIFY_STATES,
  type NotifySettings,
  type NotifyState,
  notifyArguments,
} from "../../model/definition/notify-settings.ts";
import { OrderedTasks } from "../process/ordered-tasks.ts";
import { runShell } from "../process/shell-command.ts";
import { replaceFile } from "../storage/atomic-file.ts";

/** The file is in the run directory, so a reboot clears it. */
const FILE = "notified.json";

/** keepalived gives its scripts a second when it stops (vrrp_notify.c, `TIMER_HZ`). */
const PATIENCE_MS: Millis = 5_000;

/**
 * Runs notify scripts as keepalived does: first the script for the state, then `any` with the state
 * in its arguments. Unlike in keepalived, the scripts of one resource run one at a time and in
 * order. A script is killed at its timeout. Failures are logged and not retried.
 */
export class NotifyRunner {
  readonly #path: string;
  readonly #node: string;
  readonly #warn: (message: string) => void;
  readonly #tasks: OrderedTasks;
  readonly #told: Map<string, NotifyState>;

  constructor(runDir: string, node: string, warn: (message: string) => void) {
    this.#path = `${runDir}/${FILE}`;
    this.#node = node;
    this.#warn = warn;
    this.#tasks = new OrderedTasks(warn);
    this.#told = readTold(this.#path);
  }

  /** The last notified state of each resource, including those of the previous daemon. */
  get told(): ReadonlyMap<string, NotifyState> {
    return this.#told;
  }

  run(settings: NotifySettings, state: NotifyState): void {
    const { resource, commands, timeoutMs } = settings;
    const own = commands.states.get(state);
    this.#tasks.add(`notify of ${resource}`, async () => {
      // Record the state first, so that a restarted daemon does not run the scripts again.
      this.#remember(resource, state);
      if (own !== undefined) await this.#script(resource, own, [], timeoutMs);
      if (commands.any === undefined) return;
      const args = notifyArguments(settings, state, this.#node);
      await this.#script(resource, `${commands.any} "$@"`, args, timeoutMs);
    });
  }

  /** Waits briefly for pending scripts before the daemon exits. Scripts that are still running continue. */
  async finish(): Promise<void> {
    await Promise.race([
      this.#tasks.idle(),
      new Promise((done) => setTimeout(done, PATIENCE_MS).unref()),
    ]);
  }

  async #script(
    resource: string,
    command: string,
    args: readonly string[],
    timeoutMs: Millis,
  ): Promise<void> {
    try {
      await runShell(command, { args, timeoutMs, env: { PACELINE_NODE: this.#node } });
    } catch (error) {
      const reason = errorText(error);
      this.#warn(`notify of ${resource}: ${reason}`);
    }
  }

  #remember(resource: string, state: NotifyState): void {
    this.#told.set(resource, state);
    try {
      replaceFile(this.#path, JSON.stringify(Object.fromEntries(this.#told)));
    } catch (error) {
      const because = errorText(error);
      this.#warn(`${this.#path} can't be written: ${because}`);
    }
  }
}

/** Records states for which the scripts have already run. Call it before the daemon starts. */
export function recordNotified(runDir: string, states: ReadonlyMap<string, NotifyState>): void {
  mkdirSync(runDir, { recursive: true, mode: 0o755 });
  replaceFile(`${runDir}/${FILE}`, JSON.stringify(Object.fromEntries(states)));
}

function readTold(path: string): Map<string, NotifyState> {
  try {
    const parsed: unknown = JSON.parse(readFileSync(path, "utf8"));
    if (!isFields(parsed)) return new Map();
    return new Map(
      Object.entries(parsed).flatMap(([resource, state]) => {
        const known = NOTIFY_STATES.find((each) => each === state);
        return known === undefined ? [] : [[resource, known] as const];
      }),
    );
  } catch {
    return new Map();
  }
}
