import { constants } from "node:fs";
import { type FileHandle, mkdir, open, rename, stat } from "node:fs/promises";
import { join } from "node:path";
import { LAST_CHANGE_KEY } from "../../model/cluster/last-change.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { writeLastChange } from "./last-change-file.ts";
import { allocatedFor, encodeHeader, encodeRecord, type StateWrite } from "./state-journal.ts";
import {
  JOURNAL,
  keepPrevious,
  loadState,
  NewerState,
  readLastChange,
  removeIfThere,
  syncDirectory,
} from "./state-loading.ts";
import { lockDirectory } from "./state-lock.ts";
import { fromSystemError, isDiskUnwritable } from "./state-problem.ts";

/**
 * The node's durable state: keys and values in one journal file (`state`).
 *
 * 1. Batches become durable atomically and in order. Batches that queue up while the disk is busy
 *    share one write, which O_DSYNC makes durable without a separate sync.
 * 2. A failed write (disk full, read-only) is retried until it succeeds. `onTrouble` reports it, so
 *    that the node makes no new commitments meanwhile.
 * 3. The journal is rewritten at start and when it has grown to several times its contents:
 *    temporary file, fsync, rename, fsync of the directory. The previous file is kept as
 *    `state.prev`.
 * 4. A damaged journal is moved aside with its predecessor. The node then starts as if it had lost
 *    its disk and gets the state from its peers. Using an older version could make it break
 *    commitments that it has forgotten.
 * 5. `LAST_CHANGE_KEY` has its own file, which is written after the rest of its batch.
 * 6. A journal that is deleted, replaced or truncated while in use is rewritten from memory.
 */
export interface FileStorageOptions {
  /** Uses the readable part of a damaged journal. This is safe only if no other node has the state. */
  readonly salvage?: boolean;
  /** The pause before a failed write is retried. */
  readonly retryMs?: number;
}

export type OpenResult =
  | {
      readonly ok: true;
      readonly storage: FileStorage;
      readonly values: ReadonlyMap<string, Uint8Array>;
      readonly diagnostics: readonly Diagnostic[];
    }
  | { readonly ok: false; readonly diagnostic: Diagnostic };

/** Called with a problem when writes begin to fail, and with undefined when they succeed again. */
export type TroubleListener = (problem: Diagnostic | undefined) => void;

interface Batch {
  readonly writes: readonly StateWrite[];
  readonly resolve: () => void;
}

/** The journal is rewritten when it exceeds this size plus REWRITE_FACTOR times its contents. */
const REWRITE_SLACK = 1024 * 1024;
const REWRITE_FACTOR = 4;
const RETRY_MS = 500;

export class FileStorage {
  readonly #directory: string;
  readonly #values: Map<string, Uint8Array>;
  readonly #retryMs: number;
  readonly #release: () => Promise<void>;
  readonly #listeners: TroubleListener[] = [];
  #queue: Batch[] = [];
  #file: FileHandle | undefined;
  #generation: number;
  #inode = 0;
  #hasLastChange = false;
  #end = 0;
  #allocated = 0;
  #writing: Promise<void> | undefined;
  #problem: Diagnostic | undefined;
  #closed = false;

  private constructor(
    directory: string,
    loaded: { readonly values: Map<string, Uint8Array>; readonly generation: number },
    retryMs: number,
    release: () => Promise<void>,
  ) {
    this.#directory = directory;
    this.#values = loaded.values;
    this.#generation = loaded.generation;
    this.#retryMs = retryMs;
    this.#release = release;
  }

  /**
   * Locks the directory, loads the state and checks that it can be written. A full or read-only
   * disk is not fatal: `problem` is set, and writes wait.
   */
  static async open(directory: string, options: FileStorageOptions = {}): Promise<OpenResult> {
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 });
    } catch (error) {
      return { ok: false, diagnostic: fromSystemError(`create ${directory}`, error) };
    }
    const lock = await lockDirectory(directory);
    if (!lock.ok) return lock;
    try {
      const loaded = await loadState(directory, options.salvage === true);
      const retryMs = options.retryMs ?? RETRY_MS;
      const storage = new FileStorage(directory, loaded, retryMs, lock.release);
      await storage.#begin();
      const values = new Map(loaded.values);
      const lastChange = await readLastChange(directory);
      if (lastChange !== undefined) values.set(LAST_CHANGE_KEY, lastChange);
      return { ok: true, storage, values, diagnostics: loaded.diagnostics };
    } catch (error) {
      await lock.release().catch(() => undefined);
      if (error instanceof NewerState) return { ok: false, diagnostic: error.diagnostic };
      return { ok: false, diagnostic: fromSystemError(`use ${directory}`, error) };
    }
  }

  async #begin(): Promise<void> {
    try {
      await this.#rewrite();
    } catch (error) {
      const problem = fromSystemError(`write to ${this.#directory}`, error);
      if (!isDiskUnwritable(problem)) throw error;
      this.#problem = problem;
      void this.persist([]);
    }
  }

  /**
   * Resolves when these writes and all earlier ones are durable. Never rejects; it stays pending
   * while writes fail.
   */
  persist(writes: readonly StateWrite[]): Promise<void> {
    if (this.#closed) return new Promise(() => undefined);
    return new Promise((resolve) => {
      this.#queue.push({ writes, resolve });
      this.#writing ??= this.#drain();
    });
  }

  onTrouble(listener: TroubleListener): void {
    this.#listeners.push(listener);
  }

  /** The current write problem, if any. */
  get problem(): Diagnostic | undefined {
    return this.#problem;
  }

  /** Finishes pending writes if possible, then unlocks the directory. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#writing;
    await this.#file?.close();
    this.#file = undefined;
    // A lock file left on a read-only disk becomes stale when this process exits.
    await this.#release().catch(() => undefined);
  }

  async #drain(): Promise<void> {
    while (this.#queue.length > 0) {
      const batches = this.#queue;
      this.#queue = [];
      if (!(await this.#writeUntilDone(batches.flatMap((batch) => batch.writes)))) break;
      for (const batch of batches) batch.resolve();
    }
    this.#writing = undefined;
  }

  /** Returns false if it gave up because the storage was closed. */
  async #writeUntilDone(writes: readonly StateWrite[]): Promise<boolean> {
    for (let again = this.#file === undefined; ; again = true) {
      try {
        // After a failure the file's state is unknown, so start a new one.
        if (again) await this.#startNewJournal();
        await this.#append(writes.filter(({ key }) => key !== LAST_CHANGE_KEY));
        const lastChange = writes.findLast(({ key }) => key === LAST_CHANGE_KEY);
        if (lastChange !== undefined) await this.#writeLastChange(lastChange.bytes);
        this.#tell(undefined);
        return true;
      } catch (error) {
        this.#tell(fromSystemError(`write to ${this.#directory}`, error));
        if (this.#closed) return false;
        await new Promise((resolve) => setTimeout(resolve, this.#retryMs));
      }
    }
  }

  async #writeLastChange(bytes: Uint8Array | undefined): Promise<void> {
    await writeLastChange(this.#directory, bytes);
    if (!this.#hasLastChange || bytes === undefined) await syncDirectory(this.#directory);
    this.#hasLastChange = bytes !== undefined;
  }

  async #isInPlace(): Promise<boolean> {
    const found = await stat(join(this.#directory, JOURNAL)).catch(() => undefined);
    return found?.ino === this.#inode && found.size === this.#allocated;
  }

  async #startNewJournal(): Promise<void> {
    // Free some space in case the disk is full.
    await removeIfThere(join(this.#directory, `${JOURNAL}.prev`));
    await this.#rewrite();
  }

  #tell(problem: Diagnostic | undefined): void {
    if (this.#problem?.code === problem?.code) return;
    this.#problem = problem;
    for (const listener of this.#listeners) listener(problem);
  }

  async #append(writes: readonly StateWrite[]): Promise<void> {
    const record = encodeRecord(writes);
    await this.#allocate(this.#end + record.length);
    const [isInPlace] = await Promise.all([
      this.#isInPlace(),
      writeAll(this.#file!, record, this.#end),
    ]);
    this.#end += record.length;
    for (const { key, bytes } of writes) {
      if (bytes === undefined) this.#values.delete(key);
      else this.#values.set(key, bytes);
    }
    if (!isInPlace || this.#isBloated()) await this.#rewrite();
  }

  #isBloated(): boolean {
    if (this.#end <= REWRITE_SLACK) return false;
    let live = 0;
    for (const bytes of this.#values.values()) live += bytes.length;
    return this.#end > REWRITE_SLACK + REWRITE_FACTOR * live;
  }

  /** Extends the file with written zeros, so that later appends need no allocation. */
  async #allocate(bytes: number): Promise<void> {
    const wanted = allocatedFor(bytes);
    if (wanted <= this.#allocated) return;
    await this.#file!.truncate(wanted);
    await writeAll(this.#file!, Buffer.alloc(wanted - this.#allocated), this.#allocated);
    await this.#file!.sync();
    this.#allocated = wanted;
  }

  /** Replaces the journal with one that holds only the current values. */
  async #rewrite(): Promise<void> {
    const path = join(this.#directory, JOURNAL);
    const temporary = `${path}.new`;
    await this.#file?.close();
    this.#file = undefined;
    const writes = [...this.#values].map(([key, bytes]) => ({ key, bytes }));
    const record = writes.length === 0 ? Buffer.alloc(0) : encodeRecord(writes);
    const content = Buffer.concat([encodeHeader(this.#generation + 1), record]);
    const size = allocatedFor(content.length);
    await removeIfThere(temporary);
    const file = await open(temporary, "wx+", 0o600);
    try {
      await writeAll(file, Buffer.concat([content, Buffer.alloc(size - content.length)]), 0);
      await file.sync();
      await keepPrevious(path);
      await rename(temporary, path);
      await syncDirectory(this.#directory);
    } catch (error) {
      await file.close();
      await removeIfThere(temporary).catch(() => undefined);
      throw error;
    }
    await file.close();
    this.#file = await open(path, constants.O_RDWR | constants.O_DSYNC);
    this.#inode = (await this.#file.stat()).ino;
    this.#generation += 1;
    this.#end = content.length;
    this.#allocated = size;
  }
}

async function writeAll(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  let done = 0;
  while (done < bytes.length) {
    const { bytesWritten } = await file.write(bytes, done, bytes.length - done, position + done);
    done += bytesWritten;
  }
}
