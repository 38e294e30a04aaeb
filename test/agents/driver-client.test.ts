import { execFile } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { shellWord } from "../../src/core/shell-word.ts";
import { identify, RuntimeFiles } from "../../src/drivers/common/runtime-files.ts";
import { killGroup } from "../../src/io/process/process-group.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";

const DRIVER = `import(${JSON.stringify(`${ROOT}/dist/drivers/common/agent-calls.js`)}).then(({ serveCalls }) =>
  serveCalls(async ({ action, args, env }) => {
    if (action === "crash") setImmediate(() => { throw new Error("broken"); });
    if (action === "echo") return { code: 3, reason: args[0] + env.WORD };
    if (action === "monitor") return { code: 0 };
    require("node:fs").writeFileSync(env.run + "/busy", "");
    return new Promise(() => {});
  }));`;

const AGENT = `OCF_ERR_GENERIC=1
  . ${shellWord(ROOT)}/agents/lib/runtime-processes; . ${shellWord(ROOT)}/agents/lib/bash/driver-client
  fail() { echo "$2" >&2; exit "$1"; }
  code=0; "$@"; finish`;

/** The real client and server of the protocol, around a trivial driver. */
function installation() {
  const run = mkdtempSync(`${tmpdir()}/paceline-driver-`);
  const driverPid = () => new RuntimeFiles(run).livePid("driver");
  onTestFinished(() => {
    killGroup(driverPid());
    rmSync(run, { recursive: true });
  });
  for (const each of ["agents", "dist/bundle"]) mkdirSync(`${run}/${each}`, { recursive: true });
  const file = `${run}/dist/bundle/toy-driver.cjs`;
  writeFileSync(file, DRIVER);
  const env = {
    ...process.env,
    run,
    agent: `${run}/agents/toy`,
    PACELINE_NODEJS: process.execPath,
  };
  const shell = (words: string[], more = {}) =>
    promisify(execFile)("bash", ["-c", AGENT, "toy", ...words], { env: { ...env, ...more } });
  const monitor = () => shell(["call_driver", "monitor"]).then(driverPid);
  const keepBusy = async () => {
    const call = shell(["call_driver", "wait"]);
    const ended = call.catch((error) => error);
    await expect.poll(() => existsSync(`${run}/busy`)).toBe(true);
    return { caller: call.child, ended, pid: driverPid()! };
  };
  return { file, shell, monitor, keepBusy, driverPid };
}

test("one driver serves many calls, each with its own arguments and environment", async () => {
  const { shell, monitor } = installation();
  const pid = await monitor();
  await expect(shell(["call_driver", "echo", "a 'b' $c\\"], { WORD: "=ä" })).rejects.toMatchObject({
    code: 3,
    stderr: "a 'b' $c\\=ä\n",
  });
  expect(await monitor()).toBe(pid ?? "a pid");
});

test("an upgrade replaces the driver", async () => {
  const { file, monitor } = installation();
  const old = await monitor();
  copyFileSync(file, `${file}.new`);
  renameSync(`${file}.new`, file);
  expect([old, undefined]).not.toContain(await monitor());
  expect(identify(old!)).toBeUndefined();
});

test("a driver exits when its caller dies", async () => {
  const { keepBusy, monitor } = installation();
  const { caller, pid } = await keepBusy();
  caller.kill("SIGKILL");
  await expect.poll(() => identify(pid)).toBeUndefined();
  expect(await monitor()).toBeDefined();
});

test("a stop ends an unfinished call, which would start another driver", async () => {
  const { keepBusy, shell, driverPid } = installation();
  const { ended, pid } = await keepBusy();
  await shell(["end_driver"]);
  expect(await ended).toMatchObject({ signal: "SIGKILL" });
  expect([identify(pid), driverPid()]).toEqual([undefined, undefined]);
});

test("a driver that keeps crashing fails the action with its error", async () => {
  await expect(installation().shell(["call_driver", "crash"])).rejects.toMatchObject({
    code: 1,
    stderr: "the agent's driver keeps exiting: Error: broken\n",
  });
});
