import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { maskSecrets } from "../../model/definition/secret-mask.ts";

/** Of what a command prints, so much of the end is looked at. */
const OUTPUT_MAX = 1_000;

/** Longer lines are cut: they stand in a table. */
const LINE_MAX = 100;

/** What a command printed last may come so much later than its end. */
const AFTER_END_MS = 100;

/**
 * Runs a check's command; resolves with why it failed, or undefined if it passed. What it has started is killed with it
 * when the time is over, and not waited for otherwise. Never rejects.
 */
export async function complaintOf(
  command: string,
  env: Readonly<Record<string, string>>,
  timeoutMs: Millis,
): Promise<string | undefined> {
  const child = spawn("sh", ["-c", command], {
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
    env: { ...process.env, ...env },
  });
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    killGroup(child);
  }, timeoutMs);
  let printed = "";
  const keep = (text: string): void => {
    printed = (printed + text).slice(-OUTPUT_MAX);
  };
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) stream.setEncoding("utf8").on("data", keep);
  const code = await new Promise<number | string>((done) => {
    child.once("error", (error) => done(error.message));
    child.once("exit", (exitCode, signal) => done(exitCode ?? `killed by ${signal}`));
  });
  clearTimeout(timer);
  if (code !== 0) await Promise.race([Promise.all(streams.map(ended)), later(AFTER_END_MS)]);
  for (const stream of streams) discard(stream, keep);
  if (code === 0) return undefined;
  const last = maskSecrets(printed.trim().split("\n").at(-1)?.trim() ?? "", { command }).slice(
    0,
    LINE_MAX,
  );
  const ending = typeof code === "number" ? `exit code ${code}` : code;
  const how = isLate ? `it had not ended after ${spanText(timeoutMs)}` : ending;
  return last === "" ? how : `${how}: ${last}`;
}

/** What the command has started in the background may print on: a closed pipe would end it (SIGPIPE in pipe(7)). */
function discard(stream: Readable, keep: (text: string) => void): void {
  stream.off("data", keep).resume();
  // It must not keep this process from ending.
  (stream as Socket).unref();
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // It has just ended by itself.
  }
}

async function ended(stream: Readable): Promise<void> {
  if (!stream.readableEnded) await new Promise((done) => stream.once("end", done));
}

async function later(ms: Millis): Promise<void> {
  await new Promise((done) => setTimeout(done, ms));
}
