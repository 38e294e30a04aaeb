import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { tryChecks } from "../../src/daemon/check-trial.ts";
import type { CheckSetup } from "../../src/model/agents/resource-check.ts";

function setupOf(settings: object): CheckSetup {
  const text = `cluster: c\nnodes: { a: 10.0.0.1 }\nchecks: { up: ${JSON.stringify(settings)} }\n`;
  return { kind: "check", name: "up", probe: loadDefinition(text).definition!.checks[0]! };
}

async function codesOf(setup: CheckSetup): Promise<string[] | undefined> {
  const [result] = await tryChecks("a", [setup]);
  return result?.problems.map(({ code }) => code);
}

test.each([
  [{ command: 'test "$PACELINE_NODE" = a' }, []],
  [{ command: "/usr/bin/no-such-program" }, ["CHECK_NOT_EXECUTABLE"]],
  [{ command: "cd / && no-such-program -q" }, ["CHECK_NOT_EXECUTABLE"]],
  [{ command: "/etc/passwd" }, ["CHECK_NOT_EXECUTABLE"]],
  [{ command: "echo 'unclosed" }, ["CHECK_NOT_EXECUTABLE"]],
  [{ command: "exit 1" }, ["CHECK_FAILS"]],
  [{ command: "exit 2" }, ["CHECK_FAILS"]],
  [{ disk: "/no/such/path" }, ["CHECK_FAILS"]],
])("the check %j gives %j", async (settings, codes) => {
  expect(await codesOf(setupOf(settings))).toEqual(codes);
});

test("a ping check cannot be executed without ping", async () => {
  const bin = mkdtempSync(join(tmpdir(), "paceline-trial-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(bin, { recursive: true });
  });
  symlinkSync("/bin/sh", join(bin, "sh"));
  vi.stubEnv("PATH", bin);
  expect(await codesOf(setupOf({ ping: "127.0.0.1" }))).toEqual(["CHECK_NOT_EXECUTABLE"]);
});

test("the check of a server gets its variables, and may fail", async () => {
  const setup = setupOf({ command: "$SERVER_NAME" });
  const ofServer = (name: string): CheckSetup => ({
    ...setup,
    kind: "server-check",
    env: { SERVER_NAME: name },
  });
  expect(await codesOf(ofServer("false"))).toEqual([]);
  expect(await codesOf(ofServer("no-such-program"))).toEqual(["CHECK_NOT_EXECUTABLE"]);
});

test("a check that outlasts the time limit is unchecked", async () => {
  const results = await tryChecks("a", [setupOf({ command: "sleep 100" })], 50);
  expect(results).toMatchObject([{ problems: [], unchecked: "time-limit" }]);
});
