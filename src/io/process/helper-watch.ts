import { type Note, note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { childrenOf, processStat } from "./proc-files.ts";
import { killGroup } from "./process-group.ts";
import type { HelperProcess } from "./start-process.ts";

const CHECK_MS: Millis = 500;

export const HELPER_LOST = "helper-lost";
export const HELPER_RESTORED = "helper-restored";

/**
 * Watches long-lived helper processes. It kills a helper that was stopped by a signal or a debugger,
 * so the owner has only one case to handle: the helper has exited and must be started again.
 */
export class HelperWatch {
  onNote: (note: Note) => void = () => undefined;
  readonly #checks = new Set<() => void>();
  readonly #current = new Map<string, HelperProcess>();
  readonly #lost = new Set<string>();
  #timer: NodeJS.Timeout | undefined;

  /**
   * Watches a child that leads a process group. It is reported as lost from its end until a successor
   * of the same name has survived a check. One that fails at once, as without Perl, is not reported.
   */
  watch(name: string, child: HelperProcess): void {
    const { pid } = child;
    if (pid === undefined) return;
    this.#current.set(name, child);
    let hasRun = false;
    let reason: string | undefined;
    const onStopped = (): void => {
      reason = "was stopped by a signal";
      killGroup(pid);
    };
    const unwatch = this.#poll(
      () => [pid, ...childrenOf(pid)],
      onStopped,
      () => {
        hasRun = true;
        this.#restored(name, "runs again");
      },
    );
    child.once("exit", (code, signal) => {
      unwatch();
      if (this.#current.get(name) !== child || (signal === null && !hasRun)) return;
      killGroup(pid);
      this.#lost.add(name);
      const message = `the ${name} ${reason ?? `ended with ${signal ?? `status ${code}`}`}: starting another`;
      this.onNote(note("warn", HELPER_LOST, message, { helper: name }));
    });
  }

  /** The owner ends this helper on purpose. */
  release(name: string): void {
    this.#current.delete(name);
    this.#restored(name, "is no longer needed");
  }

  /** Watches a helper that the daemon can do without. Returns a function that ends the watch. */
  whenStopped(name: string, pid: number, recover: () => void): () => void {
    return this.#poll(
      () => [pid],
      () => {
        const message = `the ${name} (process ${pid}) was stopped by a signal: replacing it`;
        this.onNote(note("warn", "helper-stopped", message, { helper: name }));
        recover();
      },
    );
  }

  #restored(name: string, how: string): void {
    if (!this.#lost.delete(name)) return;
    this.onNote(note("info", HELPER_RESTORED, `the ${name} ${how}`, { helper: name }));
  }

  /** Two checks in a row must agree: after a pause of all processes, the daemon may continue first. */
  #poll(pids: () => number[], onStopped: () => void, onRunning?: () => void): () => void {
    let wasStopped = false;
    const check = (): void => {
      const states = pids().map((pid) => processStat(pid).state);
      const isStopped = states.some((state) => state === "T" || state === "t");
      if (isStopped && wasStopped) onStopped();
      else if (states[0] === "S" && !isStopped) onRunning?.();
      wasStopped = isStopped;
    };
    this.#checks.add(check);
    this.#timer ??= setInterval(() => {
      for (const each of this.#checks) each();
    }, CHECK_MS).unref();
    return () => void this.#checks.delete(check);
  }
}

/** The watch of the main thread: one timer serves all its helpers. */
export const helperWatch = new HelperWatch();
