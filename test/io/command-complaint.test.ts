import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { complaintOf } from "../../src/io/probes/command-probe.ts";

test.each([
  ["true", 30_000, undefined],
  ["exit 3", 30_000, "exit code 3"],
  ["echo starting; echo the disk is full >&2; exit 1", 30_000, "exit code 1: the disk is full"],
  ["echo waiting; exec sleep 60", 2_000, "it had not ended after its timeout of 2 s: waiting"],
])(
  "what is said of a check's command: %s",
  async (command, timeoutMs, complaint) => {
    expect(await complaintOf(command, {}, timeoutMs)).toBe(complaint);
  },
  60_000,
);

test("what a command has started in the background may go on and print", async () => {
  const folder = mkdtempSync(join(tmpdir(), "paceline-check-"));
  const [go, done] = [join(folder, "go"), join(folder, "done")];
  const later = `until [ -e ${go} ]; do sleep 0.05; done; echo one; echo two; echo yes > ${done}`;
  try {
    expect(await complaintOf(`(${later}) & exit 0`, {}, 30_000)).toBeUndefined();
    expect(await complaintOf(`touch ${go}`, {}, 30_000)).toBeUndefined();
    await vi.waitFor(() => expect(readFileSync(done, "utf8")).toBe("yes\n"), 30_000);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 90_000);
