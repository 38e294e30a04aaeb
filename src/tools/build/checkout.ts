import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** The checkout. This module is three levels below it, both in `src` and in `dist`. */
export const ROOT: string = resolve(import.meta.dirname, "../../..");

const COMMIT_DIGITS = 8;

/** Runs git in the checkout. Returns undefined if git fails or the checkout is not a repository. */
export function git(...args: string[]): string | undefined {
  // Otherwise git would describe a repository into which an archive was unpacked.
  if (!existsSync(join(ROOT, ".git"))) return undefined;
  const { status, stdout } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

/** The abbreviated commit of the checkout, or the one that `git archive` recorded in it. */
export function currentCommit(): string | undefined {
  const commit =
    git("rev-parse", "HEAD") ?? readFileSync(join(ROOT, "src/tools/build/archived-commit"), "utf8");
  return /^[0-9a-f]{40}/.test(commit) ? commit.slice(0, COMMIT_DIGITS) : undefined;
}
