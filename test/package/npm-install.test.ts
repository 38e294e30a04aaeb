import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { VERSION } from "../../src/core/version.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { lacks } from "../support/prerequisites.ts";

const scratch = scratchDirectory("paceline-npm");
afterAll(scratch.remove);

/** A repository with the files of the working tree, except `test`: the build must not need it. */
const repository = join(scratch.path, "repository");

function run(program: string, ...args: string[]): string {
  // The dependencies come from npm's cache, which installing them for these tests has filled.
  const env = { ...process.env, npm_config_offline: "true" };
  return execFileSync(program, args, { cwd: repository, env, encoding: "utf8", stdio: "pipe" });
}

function expectInstalled(prefix: string): void {
  const commit = run("git", "rev-parse", "HEAD").slice(0, 8);
  for (const program of ["paceline", "pacelined"]) {
    expect(run(join(prefix, "bin", program), "--version")).toBe(`${VERSION} (${commit})\n`);
  }
  expect(run(join(prefix, "bin/paceline"), "help", "quorum")).toContain("witness");
  const home = join(prefix, "lib/node_modules/paceline");
  const read = (file: string) => readFileSync(join(home, file), "utf8");
  expect(read("LICENSE")).toContain("Apache License");
  for (const [name, version] of Object.entries(JSON.parse(read("package.json")).dependencies)) {
    expect(JSON.parse(read(`node_modules/${name}/package.json`)).version).toBe(version);
    expect(read("dist/THIRD-PARTY-LICENSES")).toContain(`==== ${name} ${version} `);
  }
  expect(existsSync(join(home, "dist/tools"))).toBe(false);
}

describe.skipIf(lacks("git", "npm"))("npm installs", { timeout: 300_000 }, () => {
  beforeAll(() => {
    const leftOut = /^\/(\.git|test|node_modules|dist.*)$/;
    const filter = (path: string) => !leftOut.test(path.slice(ROOT.length));
    cpSync(ROOT, repository, { recursive: true, verbatimSymlinks: true, filter });
    run("git", "init");
    run("git", "add", ".");
    run("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-m", "Test");
  });

  test("the tarball, offline and with an empty cache", () => {
    const prefix = join(scratch.path, "from-tarball");
    run("npm", "pack");
    const cache = ["--cache", join(scratch.path, "cache")];
    run("npm", "install", "--global", "--prefix", prefix, ...cache, `./paceline-${VERSION}.tgz`);
    expectInstalled(prefix);
  });

  test("from a git URL", () => {
    const prefix = join(scratch.path, "from-git");
    run("npm", "install", "--global", "--prefix", prefix, `git+file://${repository}`);
    expectInstalled(prefix);
  });
});
