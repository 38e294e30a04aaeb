import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { programFiles } from "../../src/cli/setup/program-files.ts";
import { VERSION } from "../../src/core/version.ts";
import { currentCommit, ROOT } from "../../src/tools/build/checkout.ts";
import { lacks } from "../support/prerequisites.ts";

test.each(["cli", "daemon"])("%s --version names the release and the commit", (program) => {
  const output = execFileSync(process.execPath, [`${ROOT}/dist/${program}/main.js`, "--version"]);
  expect(`${output}`).toBe(`${VERSION} (${currentCommit() ?? "unknown commit"})\n`);
});

test("an installation has the license of every package in it, and no development tools", () => {
  const files = new Map(programFiles(ROOT, "").map(({ path, content }) => [path, content]));
  const paths = [...files.keys()];
  expect(`${files.get("/LICENSE")}`).toContain("Apache License");
  const names = paths.flatMap(
    (path) => /node_modules\/((@[^/]+\/)?[^/]+)\/package\.json$/.exec(path)?.[1] ?? [],
  );
  expect(names).toContain("marked");
  const licenses = `${files.get("/dist/THIRD-PARTY-LICENSES")}`;
  expect(names.filter((name) => !licenses.includes(`==== ${name} `))).toEqual([]);
  expect(paths.filter((path) => path.startsWith("/dist/tools/"))).toEqual([]);
});

test.skipIf(lacks("shellcheck"))("shellcheck finds nothing in the build and test scripts", () => {
  const command =
    "shellcheck src/tools/*.sh src/cli/setup/*.bash test/run.sh test/roots/*.sh .ci/run test/drills/safety/{ledger-agent,call-checker}" +
    " && cd src/tools/package/scripts && shellcheck -s sh functions.sh p* rpm-post launcher container-init";
  const result = spawnSync("bash", ["-c", command], { cwd: ROOT, encoding: "utf8" });
  expect(result).toMatchObject({ stdout: "", status: 0 });
});
