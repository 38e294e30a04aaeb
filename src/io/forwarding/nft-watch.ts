import { helperWatch } from "../process/helper-watch.ts";
import { byLine } from "../process/process-output.ts";
import { type HelperProcess, startHelper } from "../process/start-process.ts";

/**
 * `nft monitor` does not notice that its reader is gone. A shell therefore kills it when standard
 * input closes, which happens when the daemon exits. nftables 1.1.3 rejects the documented filter `destroy`.
 */
export const WATCH = "nft monitor tables & exec >&- 2>&-; read -r _; kill $!";

const NAME = "nftables monitor";

/** A program that flushes all rules usually loads its own in the same transaction or a moment later. */
const SETTLED_MS = 50;

/** The pause before a monitor that has ended is started again. */
const RETRY_MS = 5_000;

/** Calls `onGone` when one of our tables may have been deleted by somebody else. */
export class NftWatch {
  readonly #onGone: () => void;
  #monitor: HelperProcess | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(onGone: () => void) {
    this.#onGone = onGone;
  }

  start(): void {
    if (this.#monitor !== undefined) return;
    const monitor = startHelper(["/bin/sh", "-c", WATCH], { pipes: ["stdin", "stdout"] });
    this.#monitor = monitor;
    helperWatch.watch(NAME, monitor);
    monitor.on("error", () => this.#ended(monitor));
    monitor.stdout?.on(
      "data",
      byLine((line) => {
        if (/^delete table (?:inet|netdev) paceline\b/.test(line)) {
          this.#after(SETTLED_MS, this.#onGone);
        }
      }),
    );
    monitor.stdout?.on("close", () => this.#ended(monitor));
  }

  stop(): void {
    helperWatch.release(NAME);
    clearTimeout(this.#timer);
    this.#monitor?.stdin?.end();
    this.#monitor = undefined;
  }

  #ended(monitor: HelperProcess): void {
    if (this.#monitor !== monitor) return;
    monitor.stdin?.end();
    this.#after(RETRY_MS, () => {
      this.#monitor = undefined;
      this.start();
      this.#onGone();
    });
  }

  #after(ms: number, act: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(act, ms);
    this.#timer.unref();
  }
}
