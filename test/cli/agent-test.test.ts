import { existsSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { testedResource } from "../../src/cli/agent/tested-resource.ts";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { lacks } from "../support/prerequisites.ts";
import { capture } from "./captured-context.ts";
import { fakeDaemon, paceline } from "./fake-daemon.ts";
import { NOW, report, resource, STOPPED } from "./report-fixture.ts";

let home: ReturnType<typeof scratchDirectory>;
beforeEach(() => {
  home = scratchDirectory("paceline-trial");
});
afterEach(() => home.remove());

const state = () => join(home.path, "state");
const run = (line: string) => paceline("/nonexistent", `agent test ${line} state=${state()}`);

test("an agent is taken through its life, and nothing of it is left", async () => {
  const { exit, out } = await run("dummy");
  expect(out).toMatch(/✓ monitor before the start .*\n✓ validate-all .*\n✓ start /);
  expect(out).toMatch(/✓ stop .*\n✓ monitor after the stop .*\n✓ stop once more .*\n14 of 14 /);
  expect(exit).toBe(0);
  expect(existsSync(state())).toBe(false);
});

test("what goes wrong is told with the agent's reason, and what would come of it", async () => {
  const { exit, out } = await run("dummy fail=monitor:7 --json");
  expect(exit).toBe(1);
  const { steps } = JSON.parse(out) as { steps: { ok: boolean }[] };
  expect(steps.filter(({ ok }) => !ok)[0]).toMatchObject({
    ...{ action: "monitor", when: "after the start", rc: 7 },
    said: "7, not running: told to fail with 7; it should be 0 (ok)",
    otherwise: expect.stringContaining("restarted repeatedly"),
  });
});

test.skipIf(lacks("/usr/lib/ocf/resource.d/heartbeat/Dummy"))(
  "a parameter that the agent does not know is spoken of before it is ignored",
  async () => {
    const { err } = await run("ocf:heartbeat:Dummy fake=x sttae=/tmp/x");
    expect(err).toContain('no parameter "sttae" (Dummy)\n  hint: did you mean state?');
  },
);

test("a start that fails ends it, after a stop", async () => {
  const { out } = await run("dummy fail=start");
  expect(out).toMatch(/✗ start .*told to fail.*\n {2}→ .*\n✓ stop /);
});

test("what runs already is left alone", async () => {
  writeFileSync(state(), "");
  const { exit, out } = await run("dummy");
  expect(exit).toBe(1);
  expect(out).toMatch(/^✗ monitor before the start .*\n.*\n0 of 1 /);
  expect(existsSync(state())).toBe(true);
});

test("wrong usage: a parameter that is required, or is none", async () => {
  expect(await run("vip")).toMatchObject({ exit: 2, err: expect.stringContaining("ip=…") });
  expect(await run("dummy nonsense")).toMatchObject({ exit: 2 });
});

test("an agent that migrates is migrated, too", async () => {
  const { out } = await run("dummy");
  expect(out).toMatch(/✓ migrate_to .*\n✓ migrate_from .*\n✓ monitor after the migration /);
});

const CLUSTER = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
templates: { base: { agent: dummy, params: { state: STATE } } }
resources:
  db: { template: base, params: { fail: "monitor:7" } }
`;

describe("with the parameters of a resource", () => {
  const { daemon, run: ask } = fakeDaemon();
  const LINE = "agent test --resource db";
  beforeEach(() => {
    const text = CLUSTER.replace("STATE", state());
    const version = { version: 1, text, author: "ann", at: NOW };
    daemon.answers["config-show"] = { ok: true, result: version };
  });

  test("it is tested as the definition in force has it, while the cluster leaves it alone", async () => {
    daemon.status = report({ resources: [resource("db", STOPPED)] });
    const { exit, out } = await ask(LINE);
    expect(out).toMatch(/✗ monitor after the start .*told to fail with 7/);
    expect(exit).toBe(1);
    expect(daemon.changes.filter(({ method }) => method !== "config-show")).toMatchObject([
      { method: "override-set", override: { id: "maintenance:db", reason: "agent test" } },
      { method: "override-remove", ids: ["maintenance:db"] },
    ]);
    // Another value for once.
    expect((await ask(`${LINE} fail=`)).exit).toBe(0);
  });

  test("what runs in the cluster is left alone", async () => {
    daemon.status = report({ resources: [resource("db", { nodes: ["node2"] })] });
    const { exit, out, err } = await ask(LINE);
    expect({ exit, out }).toEqual({ exit: 1, out: "" });
    expect(err).toContain("db runs on node2: a test would stop it");
    expect(err).toContain("paceline resource stop db --wait");
    daemon.status = report({ dc: null, resources: [resource("db", STOPPED)] });
    expect((await ask(LINE)).err).toContain("it is unknown whether db is active");
  });

  test("from a file, where no daemon runs, only on somebody's word", async () => {
    const file = join(home.path, "cluster.yaml");
    writeFileSync(file, CLUSTER.replace("STATE", state()));
    const line = `${LINE} fail= --file ${file}`;
    const refused = await paceline("/nonexistent", line);
    expect(refused.exit).toBe(1);
    expect(refused.err).toContain("no daemon runs here");
    expect((await paceline("/nonexistent", `${line} --yes`)).exit).toBe(0);
    const other = await paceline("/nonexistent", `agent test --resource web --file ${file} --yes`);
    expect(other.err).toContain("has no resource web");
  });

  test("of a file, this host is the node that the daemon would take it for", async () => {
    const file = join(home.path, "cluster.yaml");
    const name = `${hostname().toUpperCase()}.example.net`;
    const nodes = `nodes: { other: 192.0.2.1, ${name}: 192.0.2.2 }`;
    writeFileSync(file, CLUSTER.replace(/nodes: \{.*\}/, nodes));
    const { context } = capture({});
    expect(await testedResource(context, "db", file)).toMatchObject({ node: name });
  });

  test("a promotable resource is promoted, and each action is told its own name", async () => {
    const file = join(home.path, "cluster.yaml");
    const sets =
      "  set: { clone: db, meta: { promotable: true } }\nproperties: { no-quorum-policy: stop }\n";
    const text = CLUSTER.replace("STATE", state()).replace("agent: dummy", "agent: stateful");
    writeFileSync(file, text + sets);
    const { context } = capture({});
    const { agent, meta } = await testedResource(context, "db", file);
    expect(agent).toEqual({ class: "ocf", provider: "paceline", type: "stateful" });
    expect(meta).toMatchObject({ CRM_meta_promoted_max: "1", CRM_meta_clone: "0" });
    expect(Object.keys(meta)).not.toContain("CRM_meta_name");
    const scores = "fail= score_promoted= score_unpromoted=";
    const { out } = await paceline("/nonexistent", `${LINE} ${scores} --file ${file} --yes`);
    expect(out).toMatch(/✓ promote .*\n✓ monitor when promoted/);
  });
});
