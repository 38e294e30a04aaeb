import { unwatchFile, watchFile } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type KeyFileProblem, readKeyFile } from "../../io/storage/key-file.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";

/** A change of keys is made by hand, node after node. */
const LOOK_EVERY_MS = 1_000;

export interface KeyWatchOptions {
  readonly path: string;
  /** Those that are in use. */
  readonly keys: readonly ClusterKey[];
  readonly onKeys: (keys: readonly ClusterKey[]) => void;
  /** The file can't be used, and the keys stay as they were; undefined: it can again. */
  readonly onProblem: (problem: KeyFileProblem | undefined) => void;
}

/** Takes up the keys of the cluster when their file changes, so that they can be changed without a stop. */
export class KeyWatch {
  readonly #options: KeyWatchOptions;
  #keys: readonly ClusterKey[];
  #problem: string | undefined;

  constructor(options: KeyWatchOptions) {
    this.#options = options;
    this.#keys = options.keys;
    watchFile(options.path, { interval: LOOK_EVERY_MS, persistent: false }, () => this.look());
  }

  look(): void {
    const { path, onKeys, onProblem } = this.#options;
    const read = readKeyFile(path);
    const problem = "problem" in read ? read.problem : undefined;
    if (problem?.message !== this.#problem) onProblem(problem);
    this.#problem = problem?.message;
    if (!("keys" in read) || isDeepStrictEqual(read.keys, this.#keys)) return;
    this.#keys = read.keys;
    onKeys(read.keys);
  }

  close(): void {
    unwatchFile(this.#options.path);
  }
}
