import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";
import { lacks } from "../support/prerequisites.ts";

const BASH_DIR = `${OWN_AGENT_DIR}/lib/bash`;
const scripts = [OWN_AGENT_DIR, `${OWN_AGENT_DIR}/lib`, `${OWN_AGENT_DIR}/helpers`].flatMap((dir) =>
  readdirSync(dir)
    .map((name) => `${dir}/${name}`)
    .filter((path) => statSync(path).isFile()),
);

const shellOf = (path: string) =>
  readFileSync(path, "utf8").startsWith("#!/bin/bash") ? "bash" : "dash";

test.each(scripts)("%s is executable and a script that its shell can read", (path) => {
  expect(statSync(path).mode & 0o111).toBe(0o111);
  const shell = spawnSync(shellOf(path), ["-n", path], { encoding: "utf8" });
  if (shell.error === undefined) expect(shell.stderr).toBe("");
});

test.skipIf(lacks("shellcheck")).each(["dash", "bash"])(
  "shellcheck accepts the %s scripts",
  (shell) => {
    const libraries = readdirSync(BASH_DIR).map((name) => `${BASH_DIR}/${name}`);
    const paths = [...scripts, ...libraries].filter((path) => shellOf(path) === shell);
    const result = spawnSync("shellcheck", ["-s", shell, ...paths], { encoding: "utf8" });
    expect(result.stdout).toBe("");
  },
);
