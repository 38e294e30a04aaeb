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
 * Gives a node its own host name, process list and directories, for agents that find processes by
 * name or use fixed paths. All of it ends with the daemon's mount namespace.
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

  /** The path of a private directory as seen from outside the node. */
  pathOf(place: string): string {
    return join(this.#directory, "own", place);
  }

  /** The setup commands, for a shell in the node's mount and UTS namespaces. */
  get commands(): string {
    const places = this.#places.map((place) => [place, this.pathOf(place)]);
    const mounts = [...places, ...this.#files].map(
      ([to, from]) => `mount --bind '${from}' '${to}'`,
    );
    return [`hostname ${this.#name}`, ...mounts, "mkdir -p /run/lock"].join(" && ");
  }

  /** Replaces an installed program with a script, for this node only. */
  replaceProgram(path: string, text: string): void {
    const file = join(this.#directory, `instead-of-${basename(path)}`);
    writeFileSync(file, text);
    chmodSync(file, 0o755);
    this.#files.set(path, file);
  }

  /** Mounts a directory as a volume of this node. */
  mount(directory: string, mountPoint: string): void {
    this.#files.set(mountPoint, directory);
  }

  /** Empties the private directories below /run and /proc, as a power cut does. */
  forgetMemory(): void {
    for (const place of this.#places.filter((each) => /^\/(run|proc)\b/.test(each))) {
      emptyDirectory(this.pathOf(place));
    }
  }

  /** Restricts pgrep to the node's namespace. pkill(1) is the same program under another name. */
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
