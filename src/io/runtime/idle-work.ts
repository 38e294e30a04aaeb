import { availableParallelism, loadavg } from "node:os";

/** A machine with more to do than processors is asked again after this. */
const BUSY_PAUSE_MS = 5_000;

/** One that is busy for so long may always be, and needs the work no less … */
const BUSY_PATIENCE_MS = 120_000;

/** … so it is done there with this share of the time, divided by the load: that may be dozens of daemons like this. */
const BUSY_SHARE = 0.01;

/** The load may fall meanwhile. */
const SPARING_PAUSE_MAX_MS = 30_000;

/** Real work comes in bursts, such as the steps of a move: one is over after so long a pause … */
const CALM_MS = 50;

/** … and where no such pause comes, a slice runs this often anyway. */
const WAIT_MAX_MS = 500;

export interface PauseOptions {
  /** Before the first slice. */
  readonly beginMs: number;
  /** So long at a stretch. */
  readonly sliceMs: number;
  /** Between two slices, for everything else. */
  readonly pauseMs: number;
  /** It ends after so much of it in any case. */
  readonly totalMs: number;
  /** Tasks that want a processor, for each processor; default: the machine's. */
  readonly load?: () => number;
  /** While this holds, the load of the machine is no reason to wait. */
  readonly isUrgent?: () => boolean;
  /** When this thread last had real work, by `performance.now()`. */
  readonly workedAt?: () => number;
}

/**
 * Does work that nobody waits for, step by step, while neither the event loop nor the machine has anything better
 * to do. A defect in it ends it and is reported; the process continues.
 */
export function inPauses(
  work: Generator<undefined, void>,
  options: PauseOptions,
  onDefect: (message: string) => void,
): void {
  const { load = hostLoad, workedAt = () => Number.NEGATIVE_INFINITY } = options;
  let total = 0;
  let askAt = 0;
  let slicedAt = performance.now() + options.beginMs;
  let tasks = 0;
  const patientUntil = slicedAt + BUSY_PATIENCE_MS;
  const slice = (): void => {
    const begin = performance.now();
    const waitMs = Math.min(workedAt() + CALM_MS, slicedAt + WAIT_MAX_MS) - begin;
    if (waitMs > 0) {
      setTimeout(slice, waitMs).unref();
      return;
    }
    slicedAt = begin;
    if (begin >= askAt) {
      tasks = options.isUrgent?.() ? 0 : load();
      if (tasks > 1 && begin < patientUntil) {
        setTimeout(slice, BUSY_PAUSE_MS).unref();
        return;
      }
      askAt = begin + BUSY_PAUSE_MS;
    }
    let used = 0;
    try {
      while (used < options.sliceMs) {
        if (work.next().done === true) return;
        used = performance.now() - begin;
      }
    } catch (error) {
      onDefect(error instanceof Error ? (error.stack ?? error.message) : String(error));
      return;
    }
    total += used;
    const pauseMs =
      tasks > 1 ? Math.min((used * tasks) / BUSY_SHARE, SPARING_PAUSE_MAX_MS) : options.pauseMs;
    if (total < options.totalMs) setTimeout(slice, pauseMs).unref();
  };
  setTimeout(slice, options.beginMs).unref();
}

/** By the mean of the last minute, as `uptime` shows it (0 where the system has none). */
function hostLoad(): number {
  return (loadavg()[0] ?? 0) / availableParallelism();
}
