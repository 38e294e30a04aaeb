import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { launchCommand, unitText } from "../../src/cli/setup/launch-command.ts";
import { PACKAGE_ROOT } from "../../src/io/package-files.ts";

const NODE = "/opt/node 100%/$v/node";
const HOME = "/opt/it's $&";

test("a launcher passes paths with spaces and special characters as single words", () => {
  const command = launchCommand("cli", PACKAGE_ROOT, HOME, NODE);
  const words = execFileSync("sh", ["-c", `printf '%s\\n' ${command}`], { encoding: "utf8" });
  const [first, ...others] = words.trimEnd().split("\n");
  expect([first, others.at(-1)]).toEqual([NODE, `${HOME}/dist/cli/main.js`]);
});

test("a unit quotes these paths by the rules of systemd", () => {
  const shipped = readFileSync(`${PACKAGE_ROOT}/systemd/paceline.service`, "utf8");
  const text = unitText(shipped, PACKAGE_ROOT, HOME, NODE);
  expect(text).toContain(`\nExecStartPre=-/bin/sh "/opt/it's $$&/systemd/start-pause" %n\n`);
  expect(text).toContain('\nExecStart="/opt/node 100%%/$v/node" --');
  expect(text).toContain(` "/opt/it's $$&/dist/daemon/main.js" $PACELINE_OPTIONS\n`);
  expect(text).toContain(` "/opt/it's $$&/dist/cli/main.js" config apply`);
});
