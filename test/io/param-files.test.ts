import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";

let dir: string;

beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-params-"));
  const length = 'printf %s "$OCF_RESKEY_dsn" | wc -c';
  const script = `#!/bin/sh\necho "$1: $(${length}) $OCF_RESKEY_dsn"\n`;
  writeFileSync(join(dir, "client"), script, { mode: 0o755 });
  writeFileSync(join(dir, "dsn"), "Geheim1\nnot this\n", { mode: 0o600 });
});

afterAll(() => rmSync(dir, { recursive: true, force: true }));

async function run(action: string, file: string): Promise<AgentOutcome> {
  return await new Promise((resolve) => {
    const onDone = (_: number, outcome: AgentOutcome): void => {
      executor.close();
      resolve(outcome);
    };
    const executor = new AgentExecutor({ agentDirs: [dir], ocfRoot: dir, onDone });
    const command: AgentCommand = {
      runId: 1,
      agent: { class: "ocf", provider: "paceline", type: "client" },
      action,
      resource: "r",
      env: { "OCF_RESKEY_dsn-file": join(dir, file) },
      params: { "dsn-file": join(dir, file) },
      timeoutMs: 10_000,
    };
    executor.run(command);
  });
}

test("a parameter comes from a file, and what the agent says of it is hidden", async () => {
  expect(await run("start", "dsn")).toMatchObject({ rc: 0, stdout: "start: 7 ******\n" });
});

test("without the file nothing starts on this node, and what runs can be stopped", async () => {
  const { rc, message } = await run("start", "none");
  expect([rc, message]).toEqual([
    5,
    `dsn-file: ${join(dir, "none")} cannot be read on this node (ENOENT)`,
  ]);
  expect(await run("stop", "none")).toMatchObject({ rc: 0, stdout: "stop: 0 \n" });
});
