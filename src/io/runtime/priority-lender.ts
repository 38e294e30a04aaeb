import { type Note, note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { OWN_AGENT_DIR } from "../agents/agent-lookup.ts";
import { HelperWatch } from "../process/helper-watch.ts";
import { type HelperProcess, startHelper } from "../process/start-process.ts";
import { ownThreadId } from "./thread-priority.ts";

/** Pause before a helper that was killed is started again. */
const RETRY_MS: Millis = 1_000;

const NAME = "priority lender";

/**
 * Runs agents/lib/perl/priority-lender, which lends the main thread real-time priority for a takeover. That saves
 * about 25 ms on a saturated host. The messaging thread creates it once it has real-time priority itself.
 */
export class PriorityLender {
  readonly #onNote: (note: Note) => void;
  readonly #program: string;
  readonly #helpers = new HelperWatch();
  #child: HelperProcess | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(onNote: (note: Note) => void, program = `${OWN_AGENT_DIR}/lib/perl/priority-lender`) {
    this.#onNote = onNote;
    this.#program = program;
    this.#helpers.onNote = onNote;
    this.#start([]);
  }

  /** Requests a loan without blocking. */
  borrow(): void {
    this.#child?.stdin?.write("\n");
  }

  close(): void {
    this.#helpers.release(NAME);
    clearTimeout(this.#retry);
    this.#child?.removeAllListeners("close").unref();
    this.#child?.stdin?.destroy();
    this.#child?.stderr?.destroy();
    this.#child = undefined;
  }

  #start(further: readonly string[]): void {
    try {
      this.#child = startHelper([this.#program, String(process.pid), ownThreadId(), ...further], {
        env: {},
        pipes: ["stdin", "stderr"],
      });
      this.#watch(this.#child);
    } catch (error) {
      // For example, out of memory. This thread must keep sending heartbeats.
      this.#giveUp(String(error));
    }
  }

  #watch(child: HelperProcess): void {
    this.#helpers.watch(NAME, child);
    let reason = "";
    child.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      reason = code === "ENOENT" ? `Perl or ${this.#program} is missing` : message;
    });
    child.stderr?.on("data", (text: Buffer) => {
      reason = text.toString().trim();
    });
    child.on("close", (_code, signal) => {
      this.#child = undefined;
      if (signal === null) this.#giveUp(reason);
      // A system call filter would kill the next helper too (seccomp(2), SECCOMP_RET_KILL_PROCESS).
      else if (signal === "SIGSYS") this.#giveUp("a system call filter forbids it");
      else this.#retry = setTimeout(() => this.#start(["again"]), RETRY_MS);
    });
  }

  #giveUp(reason: string): void {
    this.#helpers.release(NAME);
    const message = `takeovers get no real-time priority of their own, and may be slower on a busy machine: ${reason}`;
    this.#onNote(note("info", "no-takeover-priority", message, { reason }));
  }
}
