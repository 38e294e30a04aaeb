import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { maskDefinition } from "../../src/config/yaml/definition-secrets.ts";
import { FEATURES } from "../../src/model/cluster/feature.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { node, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const TEXT = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  app: { agent: dummy, params: { password: s3cret-word, old: warning } }
`;

const PASSED = { resource: "app", node: "node1", validation: "passed", problems: [] };
const UPDATE = "resource update app fake=1";

beforeEach(() => {
  const nodes = [
    node("node1", { features: FEATURES }),
    node("node2", { state: "pending" }),
    node("node3", { state: "offline" }),
  ];
  daemon.status = report({ nodes });
  daemon.answers = {
    "config-show": { ok: true, result: { version: 7, text: TEXT } },
    "config-apply": {
      ok: true,
      result: { version: 8, unchanged: false, changes: [], warnings: [] },
    },
    "check-resources": { ok: true, result: [PASSED] },
  };
});

test("joining and absent nodes are not asked, and are reported as unchecked", async () => {
  expect((await run(UPDATE)).out).toContain(`checks on the nodes:
  app on node1: validate-all passed
  app on node2: unchecked, because the node did not answer
  app on node3: unchecked, because the node is offline
`);
  expect(daemon.requests.filter(({ method }) => method === "check-resources")).toHaveLength(1);
});

test("a daemon of 0.4 ignores health checks, so they are unchecked there", async () => {
  const directory = mkdtempSync(join(tmpdir(), "paceline-review-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "new.yaml"), `${TEXT}checks: { up: { command: "true" } }\n`);
  daemon.answers["check-resources"] = { ok: true, result: [] };
  expect((await run(`config apply ${directory}/new.yaml`)).out).toContain(
    "check up on node1: unchecked, because a daemon runs an earlier release",
  );
});

test("a node that does not answer does not prevent the change", async () => {
  daemon.answers["check-resources"] = { ok: false, code: "TIMED_OUT", message: "" };
  expect(JSON.parse((await run(`${UPDATE} --json`)).out)).toMatchObject({
    version: 8,
    checks: ["no-answer", "no-answer", "offline"].map((unchecked) => ({ unchecked })),
  });
});

test("a terminal confirms a new warning about the text, but not an old one", async () => {
  expect(await run(UPDATE, { typed: [] })).toMatchObject({ exit: 0, questions: [] });
  expect(await run("resource update app faek=1", { typed: ["n"] })).toMatchObject({
    exit: 1,
    questions: ["Continue? [y/N] "],
  });
});

test("a terminal confirms a node's warning, and a script continues", async () => {
  const problems = [{ code: "VALIDATION_FAILED", message: "s3cret-word is wrong", hint: "" }];
  daemon.answers["check-resources"] = { ok: true, result: [{ ...PASSED, problems }] };
  const err = expect.stringContaining("warning: app on node1: ****** is wrong");
  expect(await run(UPDATE, { typed: ["n"] })).toMatchObject({ exit: 1, err });
  expect(await run(`${UPDATE} --yes`, { typed: [] })).toMatchObject({ exit: 0, err });
  expect(await run(UPDATE)).toMatchObject({ exit: 0, err });
});

test("the read group can list, and learns why it cannot edit", async () => {
  const result = { version: 7, text: maskDefinition(TEXT), readOnly: true };
  daemon.answers["config-show"] = { ok: true, result };
  expect((await run("property list")).out).toContain("fencing-enabled=false");
  for (const line of ["property set batch-limit=1", "config edit", "config rollback 1"]) {
    expect(await run(line, { env: { EDITOR: "true" } })).toMatchObject({
      exit: 3,
      err: expect.stringContaining("may view the cluster, but not change it"),
    });
  }
});
