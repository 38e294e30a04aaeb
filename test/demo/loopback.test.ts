import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { isInstalled } from "../../src/tools/lab/lab-commands.ts";

/** Makes a directory with every program in PATH but one. */
function pathWithout(missing: string, directory: string): string {
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter(isInstalled);
  const programs = new Map(
    folders.toReversed().flatMap((folder) => readdirSync(folder).map((name) => [name, folder])),
  );
  programs.delete(missing);
  mkdirSync(directory);
  for (const [name, folder] of programs) symlinkSync(join(folder, name), join(directory, name));
  return directory;
}

// This failover of real daemons runs on every machine, since it needs no privileges.
test("without mount, the demo says so and shows a failover on loopback", () => {
  const { path, remove } = scratchDirectory("paceline-loopback");
  onTestFinished(remove);
  const env = { ...process.env, PATH: pathWithout("mount", join(path, "bin")), TMPDIR: path };
  const demo = join(ROOT, "dist/tools/demo/demo.js");
  const { status, stdout, stderr } = spawnSync(process.execPath, [demo], { env, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(stdout).toMatch(/^.*mount.* not installed, so this demo runs three daemons on loopback/);
  const [before, after] = [...stdout.matchAll(/demo +Started +(node\d)/g)].map(([, node]) => node);
  expect(stdout).toContain(`The daemon of ${before} is killed`);
  expect(after).toMatch(new RegExp(`^(?!${before})node`));
  expect(readdirSync(path)).toEqual(["bin"]);
});
