import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { git, ROOT } from "../../src/tools/build/checkout.ts";
import { transpile } from "../../src/tools/build/transpile.ts";

export interface ReleasedBuild {
  readonly version: string;
  readonly commit: string;
  readonly directory: string;
  readonly daemon: string;
  readonly command: string;
}

export const RELEASE_0_1 = releasedBuild("0.1", "86e97f5");
export const RELEASE_0_2 = releasedBuild("0.2", "1c872c77");
export const RELEASE_0_3 = releasedBuild("0.3", "34268fb3");
export const RELEASE_0_4 = releasedBuild("0.4", "9fb4db2f");
export const EARLIER_RELEASES = [RELEASE_0_1, RELEASE_0_2, RELEASE_0_3, RELEASE_0_4];

/** A prerequisite: archives and shallow clones do not contain the earlier releases. */
export const GIT_HISTORY = {
  name: "the git history with the earlier releases",
  isMet: () =>
    EARLIER_RELEASES.every(({ commit }) => git("cat-file", "-e", `${commit}:src`) !== undefined),
  isOptional: false,
};

function releasedBuild(version: string, commit: string): ReleasedBuild {
  const directory = join(ROOT, "node_modules/.cache/paceline", `release-${commit}`);
  const daemon = join(directory, "dist/daemon/main.js");
  return { version, commit, directory, daemon, command: join(directory, "dist/cli/main.js") };
}

/** Vitest's global setup: builds the earlier releases that are not in the cache yet. */
export async function setup(): Promise<void> {
  if (!GIT_HISTORY.isMet()) return;
  for (const release of EARLIER_RELEASES) {
    if (!existsSync(release.directory)) await build(release);
  }
}

async function build({ commit, directory }: ReleasedBuild): Promise<void> {
  // Node.js runs no TypeScript below node_modules, and the build needs that since 0.5.
  const work = join(ROOT, "dist-release", `build-${commit}`);
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const archive = execFileSync("git", ["-C", ROOT, "archive", commit], { maxBuffer: 2 ** 28 });
  execFileSync("tar", ["-x", "-C", work], { input: archive });
  // Each release gets the versions of the libraries that it was released with.
  const install = ["ci", "--include=dev", "--ignore-scripts", "--loglevel=error"];
  execFileSync("npm", install, { cwd: work });
  const builder = join(work, "src/tools/build.sh");
  if (existsSync(builder)) execFileSync(builder, { cwd: work });
  else await transpile(join(work, "src"), join(work, "dist"));
  // 0.2 bundles its daemon with this script; 0.1 has no bundle.
  const bundler = join(work, "test/package/bundle.sh");
  if (existsSync(bundler)) execFileSync(bundler, { cwd: work });
  mkdirSync(dirname(directory), { recursive: true });
  renameSync(work, directory);
}
