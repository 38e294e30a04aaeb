import { execFile } from "node:child_process";
import { promisify } from "node:util";

const run = promisify(execFile);

/** The number of a group, from wherever this host has its groups (getent(1)); undefined: there is none. */
export async function groupId(name: string): Promise<number | undefined> {
  try {
    const { stdout } = await run("getent", ["group", name], { timeout: 10_000 });
    const id = Number(stdout.split(":")[2]);
    return Number.isInteger(id) ? id : undefined;
  } catch {
    return undefined;
  }
}
