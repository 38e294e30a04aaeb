import { execFileSync } from "node:child_process";
import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { RunFiles } from "../../src/io/storage/run-files.ts";

function openFiles(): string[] {
  return readdirSync("/proc/self/fd").flatMap((fd) => {
    try {
      return [readlinkSync(`/proc/self/fd/${fd}`)];
    } catch {
      return [];
    }
  });
}

test("a replaced file gives its space back outside of the main loop", async () => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), "paceline-run-files-")));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = new RunFiles(directory, (message) => expect.fail(message));
  const held = () => openFiles().filter((path) => path.startsWith(directory));
  files.write("list", "old");
  expect(held()).toEqual([]);
  // The four threads of the pool wait at a pipe until the main loop has looked.
  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  const waiting = Array.from({ length: 4 }, () => open(pipe, "r"));
  files.write("list", "new");
  const heldAtOnce = held();
  const writer = openSync(pipe, "r+");
  for (const reader of await Promise.all(waiting)) await reader.close();
  closeSync(writer);
  expect(heldAtOnce).toEqual([`${directory}/list (deleted)`]);
  expect(files.read("list")).toBe("new");
  await vi.waitUntil(() => held().length === 0, { timeout: 10_000 });
});
