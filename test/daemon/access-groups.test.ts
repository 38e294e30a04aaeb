import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";

let directory: string | undefined;
let daemon: ChildProcess | undefined;

afterEach(async () => {
  if (daemon?.exitCode === null) {
    const ended = new Promise((resolve) => daemon?.once("exit", resolve));
    daemon.kill("SIGTERM");
    await ended;
  }
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
});

/** A cluster of one; the groups are on every Debian and Red Hat. */
const definition = (place: string, access: string) => `cluster: alone
nodes: { node1: 127.0.0.41 }
messaging: { transport: unicast, port: 17811, key-file: ${place}/key }
${access}`;

test.skipIf(lacks(ROOT_USER))(
  "the definition lets groups use the sockets of a real daemon, and takes that back",
  { timeout: 120_000 },
  async () => {
    const place = mkdtempSync(join(tmpdir(), "paceline-access-"));
    directory = place;
    const file = join(place, "cluster.yaml");
    writeFileSync(join(place, "key"), `1:${"5a".repeat(32)}\n`, { mode: 0o600 });
    writeFileSync(file, definition(place, "access: { admin-group: daemon, read-group: games }\n"));
    const runDir = join(place, "run");
    const places = ["--config", file, "--state-dir", join(place, "state"), "--run-dir", runDir];
    const program = join(ROOT, "dist/daemon/main.js");
    daemon = spawn(process.execPath, [program, "--node", "node1", ...places], { stdio: "ignore" });
    const modes = () =>
      ["control.sock", "control-read.sock"].map(
        (name) => (statSync(join(runDir, name), { throwIfNoEntry: false })?.mode ?? 0) & 0o777,
      );
    await until("the groups are let in", async () => modes().every((mode) => mode === 0o660));
    const next = join(place, "next.yaml");
    writeFileSync(next, definition(place, ""));
    const paceline = [join(ROOT, "dist/cli/main.js"), "--run-dir", runDir];
    const apply = () =>
      promisify(execFile)(process.execPath, [...paceline, "config", "apply", next, "--yes"]);
    await until("it is applied", () => apply().then(Boolean, () => false));
    await until("only root is", async () => modes().every((mode) => mode === 0o600));
    expect(daemon.exitCode).toBeNull();
  },
);
