import { createHash } from "node:crypto";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { isFields, isFlag } from "../../core/json-fields.ts";
import type { StartedResource } from "../../model/agents/operation.ts";
import { removeFile } from "../storage/atomic-file.ts";
import { RunFiles } from "../storage/run-files.ts";
import { startedByGuardList } from "./guardian-memory.ts";

/** With one file per resource, a start costs one small write regardless of the number of resources. */
const FOLDER = "started";

/** Holds the guardian token of the daemon that owns the folder. */
const OWNER = "started.by";

/**
 * Records the resources that were started on this host and are not known to be stopped, with their
 * agents and parameters, including secrets. The files are in the run directory, so a reboot clears
 * them.
 *
 * If the previous daemon was of a release without these files, its guardian's list is used, which
 * is sufficient to stop the resources.
 */
export class StartedResourcesFile {
  readonly #files: RunFiles;
  readonly #warn: (message: string) => void;

  constructor(runDir: string, warn: (message: string) => void = () => {}) {
    // The parameters of a start may hold secrets.
    this.#files = new RunFiles(runDir, warn, 0o700);
    this.#warn = warn;
  }

  /** Reads the records of previous daemons. Call this before the new guardian starts. */
  load(): StartedResource[] {
    const last = this.#files.read("guardian.token").trim();
    if (last !== "" && this.#files.read(OWNER).trim() !== last) {
      return startedByGuardList(this.#files.read("guardian.list"));
    }
    if (!existsSync(this.#files.path(FOLDER))) return [];
    const started = readdirSync(this.#files.path(FOLDER))
      .filter((name) => name.endsWith(".json"))
      .flatMap((name) => this.#parse(`${FOLDER}/${name}`));
    return started.sort((a, b) => a.order - b.order);
  }

  /** Rewrites the folder for the daemon with this guardian token. */
  own(token: string, started: readonly StartedResource[]): void {
    rmSync(this.#files.path(FOLDER), { recursive: true, force: true });
    for (const each of started) this.remember(each.request.resource, each);
    this.#files.write(OWNER, `${token}\n`);
  }

  /** Pass undefined when the resource is no longer active on this node. */
  remember(resource: string, started: StartedResource | undefined): void {
    const name = `${FOLDER}/${fileName(resource)}`;
    if (started === undefined) removeFile(this.#files.path(name));
    else this.#files.write(name, JSON.stringify(started));
  }

  #parse(name: string): StartedResource[] {
    try {
      const parsed: unknown = JSON.parse(this.#files.read(name));
      if (isStarted(parsed)) return [parsed];
    } catch {
      // Reported below.
    }
    this.#warn(`${this.#files.path(name)} cannot be read: only a probe can find what it describes`);
    return [];
  }
}

function fileName(resource: string): string {
  const isPlain = /^[A-Za-z0-9_.:-]{1,200}$/.test(resource);
  return `${isPlain ? resource : createHash("sha256").update(resource).digest("hex")}.json`;
}

/** The request itself is checked where it is used. */
function isStarted(value: unknown): value is StartedResource {
  if (!isFields(value)) return false;
  const { request, order, promoted } = value;
  return isFields(request) && Number.isFinite(order) && isFlag(promoted);
}
