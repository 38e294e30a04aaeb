import { createHash } from "node:crypto";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { isFields, isFlag } from "../../core/json-fields.ts";
import type { StartedResource } from "../../model/agents/operation.ts";
import { removeFile } from "../storage/atomic-file.ts";
import { RunFiles } from "../storage/run-files.ts";
import { startedByGuardList } from "./guardian-memory.ts";

/** One file per resource: a start costs one small write, however much runs here. */
const FOLDER = "started";

/** Which daemon the folder is of, by the token of its guardian. */
const OWNER = "started.by";

/**
 * What was started on this host and is not known to be stopped, with the agent and the parameters of its
 * start, secrets among them. It lies in the run directory, which goes with a reboot, as the resources do.
 *
 * An older release keeps no such folder. Where one ran last, there is what it left for its guardian,
 * which is enough to stop by.
 */
export class StartedMemory {
  readonly #files: RunFiles;
  readonly #warn: (message: string) => void;

  constructor(runDir: string, warn: (message: string) => void = () => {}) {
    // The parameters of a start may hold secrets.
    this.#files = new RunFiles(runDir, warn, 0o700);
    this.#warn = warn;
  }

  /** What earlier daemons left. To be called before this daemon's guardian starts. */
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

  /** From now on the folder is that of the daemon whose guardian has this token. */
  own(token: string, started: readonly StartedResource[]): void {
    rmSync(this.#files.path(FOLDER), { recursive: true, force: true });
    for (const each of started) this.remember(each.request.resource, each);
    this.#files.write(OWNER, `${token}\n`);
  }

  /** Without `started`: nothing of the resource is active here. */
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
      // Said below.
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
