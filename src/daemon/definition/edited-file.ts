import { unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "pino";
import { applyDefinition } from "./reload.ts";

/** While nodes restart, the DC may be missing or change repeatedly. */
const TRIES = 20;
const PAUSE_MS = 3000;

/**
 * Handles a cluster.yaml that was edited before a restart. As with most services, operators expect a restart to
 * activate the file. It is therefore applied, provided that the definition it is based on is still active. The
 * same edit on several nodes is applied once. After a crash the file is left alone, and `status` reports it.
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

  /** Records that the daemon was stopped on request. */
  stopped(): void {
    try {
      writeFileSync(this.#endMark, "");
    } catch {
      // The next start assumes a crash and leaves an edited file alone.
    }
  }

  /** Handles an edit that is based on `version`, the active definition. */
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
    applyDefinition(this.#options, how, (isApplied, output, mayRetry) => {
      if (mayRetry && tries > 1) {
        setTimeout(() => this.#apply(version, tries - 1), PAUSE_MS).unref();
      } else this.#log[isApplied ? "info" : "error"]({ event: "definition-edited" }, output);
    });
  }
}
