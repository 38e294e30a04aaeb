import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type CheckingHost, checkSetups } from "../../src/daemon/resource-checker.ts";
import { AGENT_PATHS } from "../../src/io/agents/agent-lookup.ts";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import type { ResourceSetup } from "../../src/model/agents/resource-check.ts";
import { lacks } from "../support/prerequisites.ts";

const META_DATA = `<resource-agent name="app"><parameters>
<parameter name="device" required="1"><content type="string"/></parameter>
<parameter name="password"><content type="string"/></parameter>
</parameters><actions/></resource-agent>`;

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "paceline-checker-"));
  mkdirSync(join(dir, "run"));
});
afterEach(() => rmSync(dir, { recursive: true }));

/** Installs an agent that validates with this shell code. */
function install(validation: string, type = "app"): ResourceSetup {
  const script = `#!/bin/sh\n[ "$1" != meta-data ] || exec echo '${META_DATA}'\n${validation}\n`;
  writeFileSync(join(dir, type), script, { mode: 0o755 });
  const agent = { class: "ocf", provider: "paceline", type };
  return { resource: "web", agent, params: { device: "a" }, meta: {} };
}

function host(): CheckingHost {
  const paths = { ...AGENT_PATHS, agentDirs: [dir], systemdMark: dir };
  const run: CheckingHost["run"] = (command) =>
    new Promise((resolve) => {
      new AgentExecutor({ ...paths, helperDir: dir, onDone: (_, done) => resolve(done) }).run({
        ...command,
        runId: 1,
      });
    });
  return { node: "node1", runDir: join(dir, "run"), paths, run };
}

test.each<[string, Partial<ResourceSetup>, string[]]>([
  ["nothing for a sound resource", { nic: "lo" }, []],
  [
    "a mistyped agent",
    { agent: { class: "ocf", provider: "paceline", type: "apq" } },
    ["AGENT_MISSING"],
  ],
  ["a missing init script", { agent: { class: "lsb", type: "no-such" } }, ["AGENT_MISSING"]],
  ["a missing secret", { params: { "password-file": "/no/such" } }, ["FILE_MISSING"]],
  ["a mistyped parameter", { params: { devcie: "a" } }, ["UNKNOWN_PARAM", "MISSING_PARAM"]],
  ["an empty parameter", { params: { device: "" } }, ["MISSING_PARAM"]],
])("reports %s", async (_, change, codes) => {
  const [check] = await checkSetups(host(), [{ ...install("exit 0"), ...change }]);
  expect(check?.problems.map(({ code }) => code)).toEqual(codes);
});

test.each([
  ["no-such-program", ["CHECK_NOT_EXECUTABLE"]],
  ["false", []],
])("tries the check `%s` of a service", async (check, codes) => {
  const setup = { ...install("exit 0", "service"), params: { device: "a", check } };
  const [result] = await checkSetups(host(), [setup]);
  const found = result?.problems.map(({ code }) => code);
  expect(found?.filter((code) => code.startsWith("CHECK"))).toEqual(codes);
});

test.skipIf(lacks("ip"))("reports a new address that the host already has", async () => {
  const addresses = [{ address: "127.0.0.1", nic: "lo", isNew: true, isRouted: false }];
  const [check] = await checkSetups(host(), [{ ...install("exit 0"), addresses }]);
  expect(check?.problems.map(({ code }) => code)).toEqual(["ADDRESS_OF_HOST"]);
});

test.skipIf(lacks("ip"))("reports a missing interface", async () => {
  const [check] = await checkSetups(host(), [{ ...install("exit 0"), nic: "eht0" }]);
  expect(check?.problems.map(({ code }) => code)).toEqual(["INTERFACE_MISSING"]);
});

test.each([
  ["loaded", []],
  ["not-found", ["there is no unit web.service"]],
  ["masked", ["unit web.service is masked"]],
])("asks systemd about a unit that is %s", async (state, messages) => {
  const setup = install(`[ "$1" = show ] && echo LoadState=${state}`, "systemctl");
  const [check] = await checkSetups(host(), [
    { ...setup, agent: { class: "systemd", type: "web" } },
  ]);
  expect(check?.problems.map(({ message }) => message)).toEqual(messages);
});

test.each([
  ["exit 0", "passed"],
  ["exit 6", "failed"],
  ["exit 3", "not-run"],
  ["echo usage: app start; exit 2", "not-run"],
])("a validation with `%s` counts as %s", async (code, validation) => {
  expect(await checkSetups(host(), [install(code)])).toMatchObject([{ validation }]);
});

test("masks secrets in the agent's message", async () => {
  const setup = install('echo "ocf-exit-reason:$OCF_RESKEY_password is wrong" >&2; exit 1');
  writeFileSync(join(dir, "secret"), "from-a-file\n");
  const secrets = [{ password: "in-the-text" }, { "password-file": join(dir, "secret") }];
  const checks = await checkSetups(
    host(),
    secrets.map((each) => ({ ...setup, params: { device: "a", ...each } })),
  );
  expect(checks.map(({ problems }) => problems[0]?.message)).toEqual(
    Array(2).fill("validate-all failed: ****** is wrong"),
  );
});

test("hides the daemon and the instance's state files from the agent", async () => {
  await checkSetups(host(), [install(`echo "$HA_RSCTMP $PACELINE_RUN_DIR" >${dir}/seen`)]);
  expect(readFileSync(join(dir, "seen"), "utf8")).toMatch(/^(\S+\/run\/validation-\w+) \1\n$/);
  expect(readdirSync(join(dir, "run"))).toEqual([]);
});

test("does not let pgsql rewrite the configuration of a running server", async () => {
  const checks = await checkSetups(host(), [install(`touch ${dir}/changed`, "pgsql")]);
  expect(checks).toMatchObject([{ unchecked: "side-effects" }]);
  expect(existsSync(join(dir, "changed"))).toBe(false);
});

test("all resources share one time limit", async () => {
  const checks = await checkSetups(host(), Array(500).fill(install("sleep 600")), 300);
  expect(checks.map(({ unchecked }) => unchecked)).toEqual(Array(500).fill("time-limit"));
});
