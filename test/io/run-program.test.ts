import { describe, expect, onTestFinished, test, vi } from "vitest";
import { processStat } from "../../src/io/process/proc-files.ts";
import { killGroup } from "../../src/io/process/process-group.ts";
import { runProgram } from "../../src/io/process/run-program.ts";
import { runTool } from "../../src/io/process/run-tool.ts";

describe.each([true, false])("with fastPath: %s", { timeout: 60_000 }, (fastPath) => {
  test("a tool gets its input and only the given environment", async () => {
    const options = { fastPath, env: { A: "a" }, stdin: { text: "in\n" } };
    const script = 'read -r line; echo "$line $A$HOME"; echo bad >&2; exit 3';
    expect(await runTool(["/bin/sh", "-c", script], options)).toEqual({
      ok: false,
      isMissing: false,
      stdout: "in a\n",
      errors: "bad",
    });
  });

  test("a tool may exit without reading its input", async () => {
    const stdin = { text: "x".repeat(2_000_000) };
    expect(await runTool(["echo", "out"], { fastPath, stdin })).toMatchObject({
      ok: true,
      stdout: "out\n",
    });
  });

  test.each([
    ["is missing", ["/no/such/tool"], {}, /ENOENT/],
    ["has an invalid argument", ["true", "\0"], {}, /null bytes/],
    ["has too large an argument", ["true", "x".repeat(4_000_000)], {}, /E2BIG/],
    ["hangs", ["sleep", "600"], { timeoutMs: 10 }, /did not end within 10 ms/],
    ["prints too much", ["echo", "12345"], { outputMax: 4 }, /more than 4 bytes/],
  ] as const)("a tool fails if it %s", async (how, program, options, errors) => {
    const result = await runTool(program, { fastPath, ...options });
    expect(result).toMatchObject({ ok: false, isMissing: how === "is missing" });
    expect(result.errors).toMatch(errors);
  });

  test("cancelling a detached run kills its children", async () => {
    const cancel = new AbortController();
    let pid = 0;
    const stdout = (chunk: Buffer): void => {
      pid = Number(chunk);
      cancel.abort();
    };
    const options = { fastPath, detached: true, stdout, cancelSignal: cancel.signal };
    const result = await runProgram(["sh", "-c", "sleep 600 & echo $!; wait"], options);
    expect(result).toMatchObject({ killedFor: "cancelled", signal: "SIGKILL" });
    await vi.waitUntil(() => ["", "Z"].includes(processStat(pid).state), 30_000);
  });

  test("a run can be cancelled immediately", async () => {
    const cancel = new AbortController();
    const result = runProgram(["sleep", "600"], { fastPath, cancelSignal: cancel.signal });
    cancel.abort();
    expect(await result).toMatchObject({ killedFor: "cancelled", code: null });
  });

  test("a background process that holds the pipes does not delay the result", async () => {
    let group: number | undefined;
    onTestFinished(() => killGroup(group));
    const onSpawn = (pid: number): void => {
      group = pid;
    };
    const options = { fastPath, detached: true, drainMs: 10, onSpawn };
    expect((await runTool(["sh", "-c", "sleep 600 &"], options)).ok).toBe(true);
  });
});
