import { spawnSync } from "node:child_process";
import { mkdirSync, truncateSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { readBounded } from "../../src/io/storage/bounded-file.ts";
import { inputFiles } from "../interop/input-files.ts";
import { paceline } from "./fake-daemon.ts";

const { file, directory } = inputFiles();
const MAIN = resolve(import.meta.dirname, "../../dist/cli/main.js");
const REFUSAL = /is too large: the limit is \d+ MiB/;

test("a file may be exactly as large as the limit", () => {
  const path = file("text", "0123456789".repeat(10_000));
  expect(readBounded(path, 100_000).toString()).toBe("0123456789".repeat(10_000));
  expect(() => readBounded(path, 99_999)).toThrow("the limit is 99999 bytes");
});

test.each([
  "config check FILE",
  "config apply FILE",
  "config diff FILE",
  "simulate FILE",
  "simulate --cib FILE",
  "cluster cib-push FILE",
  "-f FILE resource config",
  "init --join FILE",
  "import crm FILE",
])("%s refuses a device and a disk image", async (line) => {
  const image = file("image", "");
  truncateSync(image, 2 ** 33);
  for (const path of ["/dev/zero", image]) {
    const { exit, err } = await paceline(directory, line.replace("FILE", path));
    expect([exit, err]).toEqual([1, expect.stringMatching(REFUSAL)]);
  }
});

test.each(["config check -", "import pcs /dev/stdin", "simulate --batch"])(
  "%s refuses an endless pipe",
  (line) => {
    const script = `cat /dev/zero | "$0" "$1" ${line}`;
    const { status, stderr } = spawnSync("sh", ["-c", script, process.execPath, MAIN]);
    expect([status, String(stderr)]).toEqual([1, expect.stringMatching(REFUSAL)]);
  },
);

test("keepalived's includes have a limit together", async () => {
  mkdirSync(join(directory, "parts"));
  for (const name of "abcde") file(`parts/${name}`, `#${"x".repeat(4_000_000)}`);
  const { err } = await paceline(directory, `import keepalived a=${file("k", "include parts/*")}`);
  expect(err).toContain("the limit is 16 MiB");
});
