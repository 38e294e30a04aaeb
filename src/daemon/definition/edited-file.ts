import { unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "pino";
import { applyDefinition } from "./reload.ts";

/** While nodes are being restarted there may be no coordinator, or another one each time. */
const TRIES = 20;
const PAUSE_MS = 3000;

/**
 * A cluster.yaml that was edited before a restart. Who stops or restarts the daemon, or the machine, means
 * the file to be in force then, as with most services: it is applied, if the definition that it was
 * edited from still is. On several nodes at once the same edit is applied once. After a crash, which
 * not intended, the file is left alone: `status` names it.
 */
export class EditedFile {
  readonly #options: { readonly config: string; readonly runDir: string };
  readonly #log: Logger;
  readonly #endMark: string;
  readonly #wasStopped: boolean;

  constructor(
    options: { readonly config: string; readonly runDir: string; readonly stateDir: string },
    log: Logger,
  ) {
    this.#options = options;
    this.#log = log;
    this.#endMark = join(options.stateDir, "was-stopped");
    try {
      unlinkSync(this.#endMark);
      this.#wasStopped = true;
    } catch {
      // A mark on a read-only disk may be from any earlier run.
      this.#wasStopped = false;
    }
  }

  /** The daemon ends on request. */
  stopped(): void {
    try {
      writeFileSync(this.#endMark, "");
    } catch {
      // The next start takes it for a crash, and leaves an edited file alone.
    }
  }

  /** The definition in force is `version`, and the file was edited from that. */
  found(version: number): void {
    const { config } = this.#options;
    const edited = `${config} was edited since this daemon ended`;
    if (this.#wasStopped) {
      this.#log.info({ event: "definition-edited", version }, `${edited}: applying it`);
      this.#apply(version, TRIES);
    } else {
      const message = `${edited} without a clean stop, so it was not applied; to apply it: paceline config apply`;
      this.#log.warn({ event: "definition-edited", version }, message);
    }
  }

  #apply(version: number, tries: number): void {
    const how = ["--comment", "edited before a restart", "--base", String(version)];
    applyDefinition(this.#options, how, (isApplied, said, mayRetry) => {
      if (mayRetry && tries > 1) {
        setTimeout(() => this.#apply(version, tries - 1), PAUSE_MS).unref();
      } else this.#log[isApplied ? "info" : "error"]({ event: "definition-edited" }, said);
    });
  }
}
