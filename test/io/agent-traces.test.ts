import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { QuickVip } from "../../src/io/addresses/quick-vip.ts";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { lacks } from "../support/prerequisites.ts";

const SHELL_LIBRARY = "/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs";

let home: ReturnType<typeof scratchDirectory>;
let executor: AgentExecutor;
let outcome: (outcome: AgentOutcome) => void;
beforeEach(() => {
  home = scratchDirectory("paceline-traces");
  mkdirSync(join(home.path, "agents"));
  executor = new AgentExecutor({
    agentDirs: [join(home.path, "agents")],
    traceDir: join(home.path, "trace"),
    onDone: (_, result) => outcome(result),
  });
});
afterEach(() => home.remove());

const folder = () => join(home.path, "trace/web");

/** Runs an agent with that script. */
function run(script: string, more: Partial<AgentCommand> = {}): Promise<AgentOutcome> {
  const file = join(home.path, "agents/talker");
  writeFileSync(file, script);
  chmodSync(file, 0o755);
  const params = { password: "hush-hush" };
  const command: AgentCommand = {
    runId: 1,
    agent: { class: "ocf", provider: "paceline", type: "talker" },
    ...{ action: "start", resource: "web:1", params, timeoutMs: 10_000, trace: true },
    env: { OCF_ROOT: "/usr/lib/ocf", OCF_RESKEY_password: params.password },
    ...more,
  };
  return new Promise((resolve) => {
    outcome = resolve;
    executor.run(command);
  });
}

const trace = (): string => {
  const [name = ""] = readdirSync(folder());
  return readFileSync(join(folder(), name), "utf8");
};

test("any agent's run is written down: what it was given, what it said, how it ended", async () => {
  const result = await run("#!/bin/sh\necho to $OCF_RESKEY_password\necho oh >&2\nexit 1\n");
  expect(result).toMatchObject({ rc: 1, stderr: "oh\n" });
  expect(readdirSync(folder())).toEqual([expect.stringMatching(/^\d{4}-.*Z_start-failed\.txt$/)]);
  const text = trace();
  expect(text).toMatch(
    /^start of web:1 \(ocf:paceline:talker\), begun at .*\nexit code 1 \(error\)/,
  );
  expect(text).toContain("OCF_RESKEY_password=******\n");
  expect(text).toContain("== standard output\nto ******\n\n== standard error\noh\n");
});

test("what is not traced leaves nothing", async () => {
  await run("#!/bin/sh\n", { trace: false });
  expect(existsSync(join(home.path, "trace"))).toBe(false);
});

test("of each action the newest twenty are kept, and as many failures", async () => {
  for (let i = 0; i < 23; i++) {
    await run("#!/bin/sh\nexit 7\n", { action: "monitor", expectedRc: i < 2 ? 0 : 7 });
  }
  const names = readdirSync(folder());
  expect(names.filter((name) => name.endsWith("_monitor-failed.txt"))).toHaveLength(2);
  expect(names.filter((name) => name.endsWith("_monitor.txt"))).toHaveLength(20);
});

test.skipIf(lacks(SHELL_LIBRARY)).each(["bash", "dash"])(
  "an agent in %s with resource-agents' shell library tells its steps, and its reason as ever",
  async (shell) => {
    const library = `. ${SHELL_LIBRARY}`;
    const fails =
      'wanted="a disk"\nocf_exit_reason "no $wanted for $OCF_RESKEY_password"\nexit 1\n';
    const result = await run(`#!/usr/bin/env ${shell}\n${library}\n${fails}`);
    expect(result.stderr).toContain("ocf-exit-reason:no a disk for ******");
    const text = trace();
    expect(text).toMatch(/^\+.* wanted='?a disk/m);
    expect(text).not.toContain("hush-hush");
    expect(readdirSync(join(home.path, "trace"))).toEqual(["web"]);
  },
);

test("a traced address is still handled by the address helper", async () => {
  const helper = vi.spyOn(QuickVip.prototype, "run").mockResolvedValue(0);
  executor = new AgentExecutor({
    runnerDir: join(home.path, "runners"),
    traceDir: join(home.path, "trace"),
    onDone: (_, result) => outcome(result),
  });
  onTestFinished(() => {
    executor.close();
    helper.mockRestore();
  });
  // The agent would fail, because the command has no address.
  const result = await run("", { agent: { class: "ocf", provider: "paceline", type: "vip" } });
  expect(result.rc).toBe(0);
  expect(trace()).toContain("address helper performed this operation");
  expect(trace()).toContain("OCF_RESKEY_password=******\n");
});
