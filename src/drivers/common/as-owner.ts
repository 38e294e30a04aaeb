/*
 * A driver runs as root, but the database's user could redirect it with a symbolic link or a path in a file. So all
 * files, sockets and processes of that user are reached through this module, and programs through `DataOwner`. Root
 * itself only looks at metadata, and uses its runtime files. test/drivers/privileges.test.ts checks the imports.
 */
import * as fs from "node:fs";
import { connect, type Socket } from "node:net";
import { readProc } from "../../io/process/proc-files.ts";
import { runBlocking } from "../../io/process/start-process.ts";
import { lesserWriterOf } from "../../io/storage/lesser-writer.ts";

export interface UnixAccount {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

type Identity = Pick<UnixAccount, "uid" | "gid">;

/** A driver serves one instance, and so one user. */
let owner: Identity | undefined;
let isActing = false;

/** Throws if the user does not exist. */
export function lookUpAccount(user: string): UnixAccount {
  const entry = runBlocking(["getent", "passwd", "--", user]).toString();
  const [name = "", , uid, gid, , home = ""] = entry.split(":");
  return { name, uid: Number(uid), gid: Number(gid), home };
}

/** Makes a user the owner for this process, which also gets that user's supplementary groups. */
export function joinAccount(user: string): UnixAccount {
  try {
    const account = lookUpAccount(user);
    // Node.js has this function, but its type declarations do not.
    (process as unknown as { initgroups(user: string, group: number): void }).initgroups(
      account.name,
      account.gid,
    );
    owner = account;
    return account;
  } catch (cause) {
    throw new Error(`the user ${user} does not exist, or the agent does not run as root`, {
      cause,
    });
  }
}

/** Gives up root for good. */
export function becomeOwner(): void {
  const { uid, gid } = owner!;
  process.setgid!(gid);
  process.setuid!(uid);
}

/**
 * The effective user applies to all threads, so the work must be synchronous. It must not start a program, whose
 * real user would still be root. In nested calls, the outer user stays.
 */
export function actAs<Result>({ uid, gid }: Identity, work: () => Result): Result {
  if (isActing) return work();
  isActing = true;
  try {
    process.setegid!(gid);
    process.seteuid!(uid);
    return work();
  } finally {
    isActing = false;
    process.seteuid!(process.getuid!());
    process.setegid!(process.getgid!());
  }
}

export function asOwner<Result>(work: () => Result): Result {
  return owner === undefined ? work() : actAs(owner, work);
}

/**
 * For a well-known place that may belong to another service, such as the directory of another package. Acts as the
 * user who can change the path, and as root only if nobody else can.
 */
export function asKeeperOf<Result>(path: string, work: () => Result): Result {
  if (owner === undefined) return work();
  const writer = lesserWriterOf(path);
  return actAs(writer === undefined ? { uid: 0, gid: 0 } : (writer.owner ?? owner), work);
}

function owned<Operation extends (...args: never[]) => unknown>(operation: Operation): Operation {
  return ((...args) => asOwner(() => operation(...args))) as Operation;
}

export const appendFileSync: typeof fs.appendFileSync = owned(fs.appendFileSync);
export const chmodSync: typeof fs.chmodSync = owned(fs.chmodSync);
export const copyFileSync: typeof fs.copyFileSync = owned(fs.copyFileSync);
export const mkdirSync: typeof fs.mkdirSync = owned(fs.mkdirSync);
export const openSync: typeof fs.openSync = owned(fs.openSync);
export const readdirSync: typeof fs.readdirSync = owned(fs.readdirSync);
export const readFileSync: typeof fs.readFileSync = owned(fs.readFileSync);
export const renameSync: typeof fs.renameSync = owned(fs.renameSync);
export const rmdirSync: typeof fs.rmdirSync = owned(fs.rmdirSync);
export const rmSync: typeof fs.rmSync = owned(fs.rmSync);
export const symlinkSync: typeof fs.symlinkSync = owned(fs.symlinkSync);
export const truncateSync: typeof fs.truncateSync = owned(fs.truncateSync);
export const writeFileSync: typeof fs.writeFileSync = owned(fs.writeFileSync);

/** Returns undefined if the file cannot be read. */
export function readText(path: string, encoding: BufferEncoding = "utf8"): string | undefined {
  try {
    return fs.existsSync(path) ? readFileSync(path, encoding) : undefined;
  } catch {
    return undefined;
  }
}

export function syncPath(path: string): void {
  const file = openSync(path, "r");
  try {
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}

/** The kernel checks the access, and records the peer's user, during this call. */
export function connectLocally(path: string): Socket {
  return asOwner(() => connect({ path }));
}

export function isOwnersProcess(pid: number): boolean {
  return /^Uid:\s+(\d+)/m.exec(readProc(pid, "status"))?.[1] === String(owner?.uid);
}

/** Ignores a process that has exited or is not the owner's. kill(2) would allow any, because the real user is root. */
export function signalOwnersProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    if (isOwnersProcess(pid)) process.kill(pid, signal);
  } catch {
    // The next observation reports the exit.
  }
}
