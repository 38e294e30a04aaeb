import { closeSync, existsSync, realpathSync, statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { runTool, type ToolOptions } from "../../io/process/run-tool.ts";
import type { Program } from "../../io/process/start-process.ts";
import { agentMessage, type OptionalMessage } from "../../model/agents/agent-message.ts";
import {
  actAs,
  chmodSync,
  openSync,
  readFileSync,
  readText,
  renameSync,
  rmSync,
  syncPath,
  type UnixAccount,
  writeFileSync,
} from "./as-owner.ts";
import { stampOf } from "./file-stamp.ts";

export function freeMegabytes(path: string): number {
  try {
    const { bavail, bsize } = statfsSync(path);
    return Math.floor((bavail * bsize) / 2 ** 20);
  } catch {
    return 0;
  }
}

const FREE_BYTES_MIN = 16 * 2 ** 20;
const FREE_FILES_MIN = 16;

/** A directory that cannot be examined has another fault, which the server reports. */
export function isFull(directory: string): boolean {
  try {
    const { bavail, bsize, blocks, files, ffree } = statfsSync(directory);
    // Some file systems count neither blocks nor inodes.
    return (blocks > 0 && bavail * bsize < FREE_BYTES_MIN) || (files > 0 && ffree < FREE_FILES_MIN);
  } catch {
    return false;
  }
}

/** Runs programs and changes files as the user of a database. */
export class DataOwner {
  readonly account: UnixAccount;
  readonly env: NodeJS.ProcessEnv;
  readonly #guard: () => void;

  /** `guard` runs before every act. */
  constructor(account: UnixAccount, env: NodeJS.ProcessEnv, guard: () => void) {
    this.account = account;
    this.env = { ...env, HOME: account.home };
    this.#guard = guard;
  }

  /** Checks that the call is still wanted, and changes the user once for several operations of as-owner.ts. */
  act<Result>(work: () => Result): Result {
    this.#guard();
    return actAs(this.account, work);
  }

  command(program: Program): Program {
    this.#guard();
    const { name, uid, gid } = this.account;
    if (uid === process.getuid!()) return program;
    return ["setpriv", "--reuid", name, "--regid", String(gid), "--init-groups", ...program];
  }

  /** Returns the output without its last newline, or rejects with the program's errors. */
  async run(program: Program, options: ToolOptions = {}): Promise<string> {
    const env = { ...this.env, ...options.env };
    const result = await runTool(this.command(program), {
      fastPath: true,
      killSignal: "SIGKILL",
      ...options,
      env,
    });
    if (!result.ok) throw new Error(result.errors);
    return result.stdout.replace(/\n$/, "");
  }

  /** One character per byte, so that `store` preserves any encoding. */
  read(path: string): string {
    return this.act(() => readFileSync(path, "latin1")).replace(/\n+$/, "");
  }

  touch(path: string): void {
    this.act(() => closeSync(openSync(path, "a")));
  }

  /** Atomic and durable. An unchanged file needs no free space. */
  store(path: string, text: string): void {
    if (!existsSync(path) || this.read(path) !== text) this.renew(path, text);
  }

  /** Like `store`, but always creates a new file. */
  renew(path: string, text: string): void {
    this.#replace(path, text, () => true);
  }

  /** Leaves an existing file alone. */
  create(path: string, text: string): void {
    this.#replace(path, text, () => !existsSync(path));
  }

  /**
   * Changes a file that other programs write too, unless they have done so since `stamp` was taken. Returns the
   * stamp of the result, or undefined if the file was left alone.
   */
  edit(path: string, change: (text: string) => string, stamp = stampOf(path)): string | undefined {
    const isUntouched = (): boolean => stampOf(path) === stamp;
    const before = this.read(path);
    if (!isUntouched()) return undefined;
    const text = change(before);
    return text === before ? stamp : this.#replace(path, text, isUntouched);
  }

  #replace(link: string, text: string, isAllowed: () => boolean): string | undefined {
    const exists = existsSync(link);
    const path = exists ? realpathSync(link) : link;
    const stamp = this.act(() => {
      // One that a crash has left would keep its birth time.
      rmSync(`${path}.new`, { force: true });
      writeFileSync(`${path}.new`, `${text}\n`, "latin1");
      if (exists) chmodSync(`${path}.new`, statSync(path).mode);
      syncPath(`${path}.new`);
      if (!isAllowed()) return void rmSync(`${path}.new`);
      renameSync(`${path}.new`, path);
      return stampOf(path);
    });
    syncPath(dirname(path));
    return stamp;
  }
}

/** A label that its user cannot read would count as missing, and the data would be replaced with a new copy. */
export function describeUnreadable({ account }: DataOwner, label: string): OptionalMessage {
  if (!existsSync(label) || readText(label) !== undefined) return undefined;
  return agentMessage(
    "DATA_UNUSABLE",
    `${account.name} cannot read ${label}`,
    `check the disk, and the owner and mode of ${dirname(label)} and its files`,
  );
}
