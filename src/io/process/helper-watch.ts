import { type Note, note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { childrenOf, processStat, readProc } from "./proc-files.ts";
import { killGroup } from "./process-group.ts";
import type { HelperProcess } from "./start-process.ts";

const CHECK_MS: Millis = 500;

/**
 * The ways to hang, and how many checks in a row must agree. After a pause of all processes, the
 * daemon may continue first, and a wait for a slow disk is no hang.
 */
const HANGS = { "was stopped by a signal": 2, "was frozen": 2, "was blocked in the kernel": 20 };
type Hang = keyof typeof HANGS;

export const HELPER_LOST = "helper-lost";
export const HELPER_RESTORED = "helper-restored";

/**
 * Watches long-lived helper processes. It kills a helper that is stopped, frozen or blocked,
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
    const onHang = (hang: Hang): void => {
      reason = hang;
      killHelper(child);
    };
    const unwatch = this.#poll(
      () => [pid, ...childrenOf(pid)],
      onHang,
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
  whenHung(name: string, pid: number, recover: () => void): () => void {
    return this.#poll(
      () => [pid],
      (hang) => {
        const message = `the ${name} (process ${pid}) ${hang}: replacing it`;
        this.onNote(note("warn", "helper-stopped", message, { helper: name }));
        recover();
      },
    );
  }

  #restored(name: string, how: string): void {
    if (!this.#lost.delete(name)) return;
    this.onNote(note("info", HELPER_RESTORED, `the ${name} ${how}`, { helper: name }));
  }

  #poll(pids: () => number[], onHang: (hang: Hang) => void, onRunning?: () => void): () => void {
    let times = 0;
    const check = (): void => {
      const states = pids().map(stateOf);
      const hang = states.find((state): state is Hang => state in HANGS);
      times = hang === undefined ? 0 : times + 1;
      if (hang !== undefined && times >= HANGS[hang]) onHang(hang);
      else if (hang === undefined && states[0] === "S") onRunning?.();
    };
    this.#checks.add(check);
    this.#timer ??= setInterval(() => {
      for (const each of this.#checks) each();
    }, CHECK_MS).unref();
    return () => void this.#checks.delete(check);
  }
}

/** A kind of hang, or else the state letter of proc_pid_stat(5). */
function stateOf(pid: number): string {
  const { state } = processStat(pid);
  if (state === "T" || state === "t") return "was stopped by a signal";
  // A frozen process shows S with cgroup v2, and D with v1. Some kernels inline the trap into get_signal.
  if (/freezer_trap|refrigerator|^get_signal$/.test(readProc(pid, "wchan"))) return "was frozen";
  return state === "D" ? "was blocked in the kernel" : state;
}

/**
 * Kills a helper and tells its owner at once. A blocked process may not exit for a long time, but
 * with SIGKILL pending it never returns to its own code.
 */
export function killHelper(child: HelperProcess): void {
  killGroup(child.pid);
  for (const event of ["exit", "close"]) {
    child.emit(event, null, "SIGKILL");
    child.removeAllListeners(event);
  }
  for (const stream of child.stdio) stream?.destroy();
  child.unref();
}

/** The watch of the main thread: one timer serves all its helpers. */
export const helperWatch = new HelperWatch();
