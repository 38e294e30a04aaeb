import { unwatchFile, watchFile } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { type KeyFileProblem, readKeyFile } from "../../io/storage/key-file.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";

/** Polling is fast enough, because operators rotate keys one node at a time. */
const POLL_MS = 1_000;

export interface KeyWatchOptions {
  readonly path: string;
  /** The keys in use. */
  readonly keys: readonly ClusterKey[];
  readonly onKeys: (keys: readonly ClusterKey[]) => void;
  /** Called when the file becomes unusable (the old keys stay in use), and with undefined when it recovers. */
  readonly onProblem: (problem: KeyFileProblem | undefined) => void;
}

/** Reloads the cluster's keys when their file changes, so that they can be rotated without a restart. */
export class KeyWatch {
  readonly #options: KeyWatchOptions;
  #keys: readonly ClusterKey[];
  #problem: string | undefined;

  constructor(options: KeyWatchOptions) {
    this.#options = options;
    this.#keys = options.keys;
    watchFile(options.path, { interval: POLL_MS, persistent: false }, () => this.look());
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
