import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";

const PGREP = "/usr/bin/pgrep";

/**
 * What else a node needs to be a host for agents that look for their programs by name, or keep files at
 * fixed places: a host name, a list of processes and directories of its own. All of it is undone with
 * the mount namespace of its daemon.
 */
export class OwnHost {
  readonly #directory: string;
  readonly #name: string;
  readonly #places: readonly string[];
  readonly #files = new Map<string, string>();

  constructor(directory: string, name: string, places: readonly string[]) {
    this.#directory = directory;
    this.#name = name;
    this.#places = places;
    for (const place of places) mkdirSync(this.pathOf(place), { recursive: true });
    if (existsSync(PGREP)) this.#makePgrep();
  }

  /** Where one of its places is, seen from outside. */
  pathOf(place: string): string {
    return join(this.#directory, "own", place);
  }

  /** For a shell in the node's mount and UTS namespace. */
  get commands(): string {
    const places = this.#places.map((place) => [place, this.pathOf(place)]);
    const mounts = [...places, ...this.#files].map(
      ([to, from]) => `mount --bind '${from}' '${to}'`,
    );
    return [`hostname ${this.#name}`, ...mounts, "mkdir -p /run/lock"].join(" && ");
  }

  /** Has a program of another text stand in for one that is installed. */
  replaceProgram(path: string, text: string): void {
    const file = join(this.#directory, `instead-of-${basename(path)}`);
    writeFileSync(file, text);
    chmodSync(file, 0o755);
    this.#files.set(path, file);
  }

  /** A power cut takes what is in /run and /proc. */
  forgetMemory(): void {
    for (const place of this.#places.filter((each) => /^\/(run|proc)\b/.test(each))) {
      emptyDirectory(this.pathOf(place));
    }
  }

  /** pkill(1) is the same program by another name; both know namespaces. */
  #makePgrep(): void {
    const real = join(this.#directory, "real-pgrep");
    copyFileSync(PGREP, real);
    const all = `exec -a "\${0##*/}" '${real}' --ns $$ --nslist net "$@"`;
    this.replaceProgram(PGREP, `#!/bin/bash\n${all}\n`);
  }
}

export function emptyDirectory(path: string): void {
  for (const name of readdirSync(path)) rmSync(join(path, name), { recursive: true, force: true });
}
