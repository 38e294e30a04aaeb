import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Note } from "../../src/core/note.ts";
import { PriorityLender } from "../../src/io/runtime/priority-lender.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { spawnBound } from "../../src/tools/lab/at-end.ts";
import { lacks, REAL_TIME } from "../support/prerequisites.ts";
import { realTimePriorityIn, realTimePriorityOf } from "../support/real-time.ts";

const THREAD = `
  import { parentPort } from "node:worker_threads";
  import { PriorityLender } from "file://${ROOT}/dist/io/runtime/priority-lender.js";
  import { ownThreadId } from "file://${ROOT}/dist/io/runtime/thread-priority.js";
  const lender = new PriorityLender(({ message }) => parentPort.postMessage(message));
  parentPort.on("message", () => lender.borrow());
  parentPort.postMessage(ownThreadId());`;

/** As much of a daemon as a loan concerns. It runs each text that it is sent. */
const DAEMON = `
  const { Worker } = require("node:worker_threads");
  const { spawn, spawnSync } = require("node:child_process");
  spawn("${ROOT}/agents/lib/perl/address-keeper");
  spawn("cat");
  const thread = new Worker(new URL("data:text/javascript,${encodeURIComponent(THREAD)}"));
  const stat = () => require("node:fs").readFileSync("/proc/self/stat", "utf8");
  const isLent = () => stat().split(") ")[1].split(" ")[37] !== "0";
  thread.on("message", (text) => process.send(text));
  process.on("message", (code) => eval(code));
  process.on("disconnect", () => process.exit());`;

const proc = (path: string) => readFileSync(`/proc/${path}`, "utf8").trim();
const soon = (check: () => void) => vi.waitFor(check, { timeout: 15_000, interval: 5 });

async function daemon(policy = "--other") {
  const args = [policy, "0", process.execPath, "--single-threaded-gc", "-e", DAEMON];
  const child = spawnBound("chrt", args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const said: string[] = [];
  child.on("message", (text) => said.push(String(text)));
  await once(child, "message");
  const thread = said.shift();
  const childrenOf = (task: unknown) => proc(`${child.pid}/task/${task}/children`).split(" ");
  const [keeper, agent] = childrenOf(child.pid);
  const priorities = () => {
    return {
      main: realTimePriorityOf(child.pid),
      keeper: realTimePriorityOf(keeper),
      agent: realTimePriorityOf(agent),
      messaging: realTimePriorityOf(thread),
    };
  };
  /** Again and again: this process may be too late to see a single loan. */
  const borrow = (expected: object) =>
    soon(() => {
      child.send(`thread.postMessage("")`);
      expect(priorities()).toEqual(expected);
    });
  return {
    child,
    said,
    priorities,
    borrow,
    lender: () => Number(childrenOf(thread)[0] || Number.NaN),
  };
}

const USUAL = { main: 0, keeper: 0, agent: 0, messaging: 2 };
const LENT = { main: 1, keeper: 1, agent: 0, messaging: 2 };

describe.skipIf(lacks(REAL_TIME))("a loan of real-time priority", () => {
  test("leaves the heartbeats first, and ends", async () => {
    const { priorities, borrow } = await daemon();
    await soon(() => expect(priorities()).toEqual(USUAL));
    await borrow(LENT);
    await soon(() => expect(priorities()).toEqual(USUAL));
  });

  test("ends though the main thread never pauses, and what that starts does not inherit it", async () => {
    const { child, said } = await daemon();
    child.send(`thread.postMessage("");
      while (!isLent());
      const { stdout } = spawnSync("cat", ["/proc/self/stat"]);
      while (isLent());
      process.send(String(stdout));`);
    await soon(() => expect(said.map(realTimePriorityIn)).toEqual([0]));
  });

  test("that a killed lender has left is ended by the next one, which lends again", async () => {
    const { child, priorities, borrow, lender } = await daemon();
    await soon(() => expect(priorities()).toEqual(USUAL));
    spawnSync("chrt", ["--rr", "--pid", "3", String(child.pid)]);
    expect(priorities().main).toBe(3);
    process.kill(lender(), "SIGKILL");
    await soon(() => expect(priorities()).toEqual(USUAL));
    await borrow(LENT);
  });

  test("has a lender that ends with its daemon", async () => {
    const { child, lender } = await daemon();
    const pid = String(lender());
    const command = () => spawnSync("cat", [`/proc/${pid}/cmdline`], { encoding: "utf8" }).stdout;
    await soon(() => expect(command()).toContain("priority-lender"));
    child.kill("SIGKILL");
    await soon(() => expect(command()).toBe(""));
  });

  test("is not made to a daemon with a policy of the administrator's, and the log says so", async () => {
    const { said, priorities } = await daemon("--batch");
    await soon(() => expect(said.join()).toContain("started with another scheduling policy"));
    expect(priorities()).toEqual({ ...USUAL, messaging: 0 });
  });
});

test("without its helper the lender says what is missing, and asking it does no harm", async () => {
  const notes: Note[] = [];
  const lender = new PriorityLender((note) => notes.push(note), "/no/such/helper");
  onTestFinished(() => lender.close());
  lender.borrow();
  await soon(() => expect(notes).toHaveLength(1));
  lender.borrow();
  expect(notes[0]).toMatchObject({
    event: "no-takeover-priority",
    fields: { reason: "Perl or /no/such/helper is missing" },
  });
});
