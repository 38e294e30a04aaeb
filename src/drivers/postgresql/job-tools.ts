/* The parts that the jobs on the data directory share. */
import { existsSync, renameSync, rmSync } from "node:fs";
import { basename, dirname } from "node:path";
import { runProgram } from "../../io/process/run-program.ts";
import { type Program, runBlocking } from "../../io/process/start-process.ts";
import { syncPath } from "../common/data-owner.ts";
import { succeeds } from "../common/driver-attempts.ts";
import { rewindMark } from "./copy-label.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";

/** The monitor reads the progress and the errors in the job's output. */
export async function runVisibly({ owner }: PostgresqlHost, program: Program): Promise<void> {
  const options = { env: owner.env, stdout: "inherit", stderr: "inherit", fastPath: true } as const;
  const { code, signal } = await runProgram(owner.command(program), options);
  if (code !== 0) throw new Error(`${basename(program[0])} ended with ${signal ?? code}`);
}

/** Returns a temporary directory, which has never held a database that was started. */
export async function prepareDirectory({ data, owner }: PostgresqlHost): Promise<string> {
  const parent = dirname(data);
  const { name, gid } = owner.account;
  if (await succeeds(() => runBlocking(["mountpoint", "-q", data])))
    throw new Error(`${data} is a mount point, and cannot be replaced | use a directory below it`);
  if (!existsSync(parent)) runBlocking(["install", "-d", "-o", name, "-g", String(gid), parent]);
  if (!(await succeeds(() => owner.run(["test", "-w", parent]))))
    throw new Error(
      `${name} cannot write to ${parent} | mount the volume, or run: chown ${name} ${parent}`,
    );
  const temporary = `${data}.copying`;
  owner.act(() => rmSync(temporary, { recursive: true, force: true }));
  return temporary;
}

/** rename(2) replaces only an empty directory. */
export function moveIntoPlace(host: PostgresqlHost, temporary: string): void {
  host.owner.act(() => renameSync(temporary, host.data));
  removeRewindMark(host);
}

export function removeRewindMark(host: PostgresqlHost): void {
  rmSync(rewindMark(host), { force: true });
  syncPath(dirname(host.data));
}
