import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AgentFileWatch } from "../../src/io/agents/agent-file-watch.ts";
import { AGENT_PATHS } from "../../src/io/agents/agent-lookup.ts";
import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";

let directory: string;
let changes: number;
let watch: AgentFileWatch;

beforeEach(() => {
  vi.useFakeTimers();
  directory = mkdtempSync(join(tmpdir(), "paceline-agents-"));
  changes = 0;
  watch = new AgentFileWatch({ ...AGENT_PATHS, agentDirs: [directory] }, () => {
    changes += 1;
  });
});
afterEach(() => {
  watch.close();
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

function ended(action: string, rc: number): void {
  const agent = { class: "ocf", provider: "paceline", type: "web" };
  const what = { runId: 1, agent, action, resource: "web", env: {}, params: {}, timeoutMs: 1 };
  const outcome = { rc, reason: "exited", stdout: "", stderr: "", durationMs: 1 } as const;
  watch.ended(what satisfies AgentCommand, outcome satisfies AgentOutcome);
}

test("tells once that an agent which was missing is installed, or may be executed", () => {
  ended("monitor", 5);
  vi.advanceTimersByTime(10_000);
  expect(changes).toBe(0);
  const file = join(directory, "web");
  writeFileSync(file, "#!/bin/sh\n", { mode: 0o644 });
  vi.advanceTimersByTime(10_000);
  expect(changes).toBe(1);
  ended("start", 1);
  chmodSync(file, 0o755);
  vi.advanceTimersByTime(10_000);
  expect(changes).toBe(2);
});

test("looks at nothing while all is well", () => {
  ended("start", 1);
  expect(vi.getTimerCount()).toBe(1);
  ended("start", 0);
  expect(vi.getTimerCount()).toBe(0);
});
