import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";

const { run } = fakeDaemon();
const directory = mkdtempSync(join(tmpdir(), "paceline-losses-"));
const file = join(directory, "cluster.yaml");
afterAll(() => rmSync(directory, { recursive: true }));

const PAIR = "nodes: { a: 10.0.0.1, b: 10.0.0.2 }";
const THREE = "nodes: { a: 10.0.0.1, b: 10.0.0.2, c: 10.0.0.3 }";
const WEB = "resources: { web: { agent: dummy } }";
const TWO = "resources: { web: { agent: dummy }, db: { agent: dummy } }";
const STOP = "properties: { no-quorum-policy: stop }";
const IGNORE = "properties: { no-quorum-policy: ignore }";

const write = (...lines: string[]) => writeFileSync(file, ["cluster: shop", ...lines].join("\n"));

test.each([
  ["the loss of a or b would stop web (no quorum with 1 of 2 votes)", [PAIR, WEB, STOP]],
  ["the loss of a would stop web (no quorum", [PAIR, WEB, "quorum: { auto-tie-breaker: true }"]],
  [
    "the loss of a would stop web (the node cannot be fenced: it has no fence device)",
    [
      THREE,
      WEB,
      "fencing: { devices: { pdu: { agent: exec, targets: [b, c], params: { command: /bin/true } } } }",
    ],
  ],
  [
    "would stop web (no node may run it",
    [
      PAIR,
      TWO,
      IGNORE,
      "constraints: { colocation: [{ resource: web, with: db, score: -INFINITY }] }",
    ],
  ],
  [
    "(no node may run it",
    [
      "nodes: { a: { addresses: [10.0.0.1], utilization: { cpu: 2 } }, b: { addresses: [10.0.0.2], utilization: { cpu: 1 } } }",
      "resources: { web: { agent: dummy, utilization: { cpu: 2 } } }",
      "properties: { no-quorum-policy: ignore, placement-strategy: balanced }",
    ],
  ],
])("config check warns: %s", async (expected, lines) => {
  write(...lines);
  expect(await run(`config check ${file}`)).toMatchObject({
    exit: 0,
    err: expect.stringContaining(expected),
  });
});

test.each([
  ["would survive the loss of any one node\n", [THREE, WEB]],
  ["would survive the loss of any one node\n", [PAIR, WEB, IGNORE]],
  [
    "except for web (pinned)",
    [
      THREE,
      TWO,
      "constraints: { location: [{ resource: web, rule: '#uname ne a', score: -INFINITY }] }",
    ],
  ],
  ["valid (cluster shop, 1 node", ["nodes: { a: 10.0.0.1 }", WEB]],
])("config check does not warn: %s", async (expected, lines) => {
  write(...lines);
  expect(await run(`config check --strict ${file}`)).toMatchObject({
    exit: 0,
    out: expect.stringContaining(expected),
  });
});

test("simulate and explain lose nodes of a definition", async () => {
  write(THREE, WEB);
  const one = JSON.parse((await run(`simulate ${file} --node-fail a --json`)).out);
  expect(one).toMatchObject({
    nodeLoss: { survives: true },
    revised: { resources: [{ nodes: ["b"] }] },
  });
  const { out } = await run(`explain web --file ${file} --node-fail b --node-fail c`);
  expect(out).toContain("the loss of b and c would stop web (no quorum with 1 of 3 votes)");
  expect((await run(`simulate ${file} --node-fail d`)).err).toContain("there is no node d");
});

test("import warns of a gap", async () => {
  writeFileSync(
    file,
    "node a\nnode b\nprimitive web Dummy\nproperty stonith-enabled=false no-quorum-policy=stop\n",
  );
  expect((await run(`import crm ${file}`)).err).toContain("the loss of a or b would stop web");
});
