import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";
import { report, resource } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const TEXT = `cluster: shop # the shop
nodes:
  node1: 10.0.0.1 # left
  node2: 10.0.0.2
  node3: 10.0.0.3
properties: { stonith-enabled: true }
resources:
  # The front end.
  a: { agent: dummy } # first
  b: { agent: dummy, operations: { monitor: 5s }, meta: { priority: 1 } }
  g: { group: [a, b], prefer: [node3, node1] }
  c: { agent: dummy }
  s: { agent: stateful }
  ms: { clone: s, meta: { promotable: true } }
  pg: { postgresql: { address: 10.0.0.9/24 } }
constraints:
  location:
    - { resource: c, node: node3, score: 5 } # near
  colocation:
    - { resource: c, with: pg-ip }
  order:
    - { sets: [[ms], [c, g]] }
fencing:
  devices:
    all: { agent: exec, targets: [node1, node2, node3], params: { off: x, on: y, status: z } }
    own: { agent: exec, targets: { node3: 1 }, params: { off: x, on: y, status: z } }
`;

function serve(text = TEXT): void {
  daemon.answers["config-show"] = { ok: true, result: { version: 7, text } };
  daemon.answers["config-apply"] = {
    ok: true,
    result: { version: 8, unchanged: false, changes: [] },
  };
}

const applied = () =>
  daemon.requests.flatMap((each) => (each.method === "config-apply" && !each.dryRun ? each : []));

/** The lines that a command removes and adds, or its error. */
async function effectOf(line: string): Promise<string[]> {
  daemon.requests = [];
  const { exit, err } = await run(line);
  const after = (applied()[0]?.text ?? TEXT).split("\n");
  const before = TEXT.split("\n");
  return [
    ...before.filter((each) => !after.includes(each)).map((each) => `- ${each}`),
    ...after.filter((each) => !before.includes(each)).map((each) => `+ ${each}`),
    ...(exit === 0 ? [] : [`exit ${exit}: ${/error.*/.exec(err)?.[0]}`]),
  ];
}

test("each command of edit-commands.txt has the effect shown below it", async () => {
  serve();
  const file = join(import.meta.dirname, "edit-commands.txt");
  const blocks: string[] = [];
  for (const line of readFileSync(file, "utf8").match(/(?<=^\$ ).*/gm)!) {
    blocks.push([`$ ${line}`, ...(await effectOf(line)), ""].join("\n"));
  }
  await expect(blocks.join("\n")).toMatchFileSnapshot(file);
}, 120_000);

test("an edit is based on the version that it read, and its comment has no values", async () => {
  serve();
  daemon.answers["config-apply"] = { ok: false, code: "CONFLICT", message: "changed" };
  const { exit, err } = await run("resource update a password=secret");
  expect(applied()).toMatchObject([{ baseVersion: 7, comment: "resource update a" }]);
  expect([exit, err]).toEqual([6, expect.stringContaining("repeat the command")]);
});

test("an outdated file is a conflict too", async () => {
  serve();
  daemon.answers["config-apply"] = { ok: false, code: "VERSION_CONFLICT", message: "outdated" };
  const file = join(daemon.runDir, "cluster.yaml");
  writeFileSync(file, TEXT);
  expect((await run(`config apply ${file}`)).exit).toBe(6);
});

describe("cluster stop --all", () => {
  test("changes nothing if the answer is no", async () => {
    serve();
    const { exit, questions } = await run("cluster stop --all", { typed: ["n"] });
    expect([exit, questions.length, applied()]).toEqual([1, 1, []]);
  });

  test("fails while a resource still runs", async () => {
    serve();
    const { exit, err } = await run("cluster stop --all --yes");
    expect([exit, err]).toEqual([1, expect.stringContaining("still running: ")]);
  });
});

test("a group that does not stop is not deleted, and its stop is undone", async () => {
  serve();
  daemon.status = report({ resources: ["a", "b"].map((id) => resource(id, { group: "g" })) });
  const { exit, err } = await run("resource delete g");
  expect([exit, applied()]).toEqual([1, []]);
  expect(err).toContain("nothing was deleted: g still runs");
  expect(daemon.changes.slice(-2).map(({ method }) => method)).toEqual([
    "override-set",
    "override-remove",
  ]);
});

test("lists constraints with their ids, and properties", async () => {
  serve();
  const listed: { id: string }[] = JSON.parse((await run("constraint list --json")).out);
  expect(listed.map(({ id }) => id)).toEqual([
    "location-c-node3",
    "colocation-c-pg-ip",
    "order-sets-chain",
  ]);
  expect((await run("property config stonith-enabled")).out).toBe("stonith-enabled=true\n");
});

describe("node remove, with a database", () => {
  const withDatabase = (entry: string) => TEXT.replace("  pg:", `  db: ${entry}\n  pg:`);

  test.each([
    ["{ postgresql: { nodes: [node1, node3, node2] } }", "nodes: [node1, node2] }"],
    ['{ postgresql: { nodes: "node3, node1, node2" } }', 'nodes: "node1 node2" }'],
    [
      "{ agent: ocf:paceline:redis, params: { nodes: node1 node2 node3 } }\n  dbs: { clone: db, meta: { promotable: true, notify: true } }",
      'nodes: "node1 node2" }',
    ],
  ])("removes the data node from %j", async (entry, expected) => {
    serve(withDatabase(entry));
    const { err } = await run("node remove node3");
    expect(applied()[0]?.text, err).toContain(expected);
  });

  test("refuses to remove the only data node", async () => {
    serve(withDatabase("{ postgresql: { nodes: [node3] } }"));
    expect((await run("node remove node3")).err).toContain("node3 is the only data node of db");
    expect(applied()).toEqual([]);
  });
});

test("a new clone that is promotable by default gets a monitor for each role", async () => {
  serve(`${TEXT}defaults: { resource: { promotable: true } }\n`);
  expect((await effectOf("resource create x stateful op stop timeout=9 clone")).join()).toContain(
    "role: Promoted",
  );
});
