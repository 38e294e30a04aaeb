import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { programFiles } from "../../src/cli/setup/program-files.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { nodeFlagsOf } from "../../src/tools/node-flags.ts";
import { withOwnBytecode } from "../../src/tools/package/bytecode.ts";
import { type PackagedFile, writeTree } from "../../src/tools/package/staged-tree.ts";

/** Loaded before the daemon: says of each script that is made whether V8 took bytecode for it. */
const WITNESS = `
const vm = require("node:vm");
vm.Script = class extends vm.Script {
  constructor(text, options) {
    super(text, options);
    const how = this.cachedDataRejected === false ? "bytecode" : "text";
    require("node:fs").writeSync(2, require("node:path").basename(options.filename) + " from " + how + "\\n");
  }
};
require("node:module").syncBuiltinESMExports();
`;

const home = mkdtempSync(join(tmpdir(), "paceline-bytecode-test-"));
const main = join(home, "dist/daemon/main.js");
const program = join(home, "dist/bundle/daemon.cjs");
let files: PackagedFile[] = [];

beforeAll(() => {
  const node = Buffer.from(`#!/bin/sh\nexec '${process.execPath}' "$@"\n`);
  files = [...programFiles(ROOT, ""), { path: "/bin/node", mode: 0o755, content: node }];
  writeTree(home, withOwnBytecode(files, process.arch as "x64"));
  writeFileSync(join(home, "witness.cjs"), WITNESS);
}, 60_000);
afterAll(() => rmSync(home, { recursive: true, force: true }));

function version(...flags: string[]): string {
  const args = [...nodeFlagsOf(main), ...flags, "-r", join(home, "witness.cjs"), main, "--version"];
  const options = { encoding: "utf8" } as const;
  return execFileSync("sh", ["-c", '"$@" 2>&1', "sh", process.execPath, ...args], options);
}

function change(file: string, how: (bytes: Buffer) => Buffer | undefined): void {
  const before = readFileSync(file);
  onTestFinished(() => writeFileSync(file, before));
  const after = how(Buffer.from(before));
  if (after === undefined) rmSync(file);
  else writeFileSync(file, after);
}

test("the daemon of a package starts from bytecode", () => {
  expect(version()).toMatch(/^daemon.cjs from bytecode\n\d+\.\d+\.\d+ \(.+\)\n$/);
});

test("garbage collections do not discard the bytecode of functions that have not run", () => {
  const script = `
    import { getHeapCodeStatistics, setFlagsFromString } from "node:v8";
    import { bundleFile, runPrecompiled } from "${home}/dist/io/runtime/precompiled.js";
    const size = () => getHeapCodeStatistics().bytecode_and_metadata_size;
    globalThis.program = runPrecompiled(bundleFile("daemon"));
    const before = size();
    // Explicit collections do not age bytecode, so allocations must cause major ones.
    setFlagsFromString("--gc-global");
    for (let i = 0; i < 30; i++) globalThis.garbage = new Array(3e5);
    console.log(before, size());`;
  const args = [...nodeFlagsOf(main), "--input-type=module", "-e", script];
  const [before = 0, after] = `${execFileSync(process.execPath, args)}`.split(" ").map(Number);
  expect(before).toBeGreaterThan(2_000_000);
  expect(after).toBeGreaterThan(0.9 * before);
});

test("its messaging thread starts from bytecode", () => {
  const threadFile = join(home, "thread.cjs");
  writeFileSync(
    threadFile,
    `require("./witness.cjs"); require("./dist/bundle/messaging-thread-start.cjs");`,
  );
  const script = `
    import { MessagingWorker } from "${ROOT}/dist/io/transport/messaging-worker.js";
    const nodes = [{ name: "a", addresses: [] }];
    new MessagingWorker({
      config: { cluster: "c", self: "a", nodes, transport: "unicast", advertIntervalMs: 100, stuckAfterMs: 10000 },
      incarnation: 1,
      keys: [{ id: 1, secret: new Uint8Array(32) }],
      threadFile: new URL("file://${threadFile}"),
      onEvents() {},
      onStart: () => process.exit(),
      onFailure(error) { throw error; },
    });`;
  const args = [...nodeFlagsOf(main), "--input-type=module", "-e", script];
  expect(`${spawnSync(process.execPath, args).stderr}`).toBe("messaging.cjs from bytecode\n");
});

test.each([
  ["missing", () => undefined],
  ["empty", () => Buffer.alloc(0)],
  ["cut off", (bytes: Buffer) => bytes.subarray(0, 100_000)],
  ["damaged", (bytes: Buffer) => bytes.fill(0, 100_000, 104_096)],
])("it starts from the text where the bytecode is %s", (_, how) => {
  change(`${program}.code`, how);
  expect(version()).toMatch(/^daemon.cjs from text\n\d+\.\d+\.\d+ \(.+\)\n$/);
});

test("it starts with the flags in a unit of release 0.2", () => {
  const flags = ["--single-threaded-gc", "--max-semi-space-size=2", "--v8-pool-size=1"];
  expect(`${execFileSync(process.execPath, [...flags, main, "--version"])}`).toMatch(/^\d+\.\d+/);
});

test("a text that was changed counts, though its length is the same", () => {
  change(program, (bytes) => Buffer.from(`${bytes}`.replace(/VERSION="\d/, 'VERSION="x')));
  expect(version()).toMatch(/^daemon.cjs from text\nx\./);
});

test("with source maps Node.js loads it itself", () => {
  expect(version("--enable-source-maps")).toMatch(/^\d+\.\d+\.\d+ \(.+\)\n$/);
});

test.each(["bundle", "io"])("an older daemon can still load %s/check-probe.js", (folder) => {
  const script = `console.log(typeof (await import("${home}/dist/${folder}/check-probe.js")).probe)`;
  expect(`${execFileSync(process.execPath, ["--input-type=module", "-e", script])}`).toBe(
    "function\n",
  );
});

test("a package for another architecture has none", () => {
  const paths = (of: PackagedFile[]) =>
    of.map(({ path }) => path).filter((path) => path.endsWith(".code"));
  expect(paths(files)).toHaveLength(2);
  expect(paths(withOwnBytecode(files, process.arch === "x64" ? "arm64" : "x64"))).toEqual([]);
});
