import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { commandLines } from "../support/manual-blocks.ts";
import { lacks } from "../support/prerequisites.ts";
import { fakeDaemon } from "./fake-daemon.ts";

const { daemon, run } = fakeDaemon();

const TEXT = `cluster: shop # the shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { no-quorum-policy: stop }
`;

let file: string;
const written = () => readFileSync(file, "utf8");
const applied = () => daemon.requests.filter(({ method }) => method === "config-apply");

function serve(version: number, text = TEXT): void {
  daemon.answers["config-show"] = { ok: true, result: { version, text } };
  daemon.answers["config-apply"] = {
    ok: true,
    result: { version: version + 1, unchanged: false, changes: [] },
  };
}

/** Returns the output of the last command. */
async function inFile(...lines: readonly string[]): Promise<string> {
  let last = "";
  for (const line of lines) {
    const { exit, out, err } = await run(`-f ${file} ${line}`);
    expect(exit, `${line}: ${err}`).toBe(0);
    last = out;
  }
  return last;
}

beforeEach(async () => {
  serve(7);
  file = join(daemon.runDir, "batch");
  writeFileSync(file, "", { mode: 0o644 });
  await run(`cluster cib ${file}`);
  daemon.requests = [];
});

test("an edit prints only the warnings that it causes", async () => {
  const create = async (id: string) =>
    (await run(`resource create ${id} vip ip=10.0.0.${100 + id.length}/24`)).err;
  const serveApplied = () => serve(7, (applied().at(-1) as { text: string }).text);
  expect(await create("a")).not.toContain("lose each other");
  serveApplied();
  expect((await run("property unset no-quorum-policy")).err).toContain("lose each other");
  serveApplied();
  expect(await create("bb")).not.toContain("lose each other");
  await run(`cluster cib ${file}`);
  await inFile("resource disable a");
  expect((await run(`cluster cib-push ${file}`)).err).not.toContain("lose each other");
  expect(applied()).toHaveLength(4);
  expect((await run("cluster verify")).err).toContain("lose each other");
});

test("an edit warns of each further resource that a split would run twice", async () => {
  serve(7, TEXT.replace("policy: stop", "policy: ignore"));
  for (const id of ["a", "b", "c", "d", "e"]) {
    const { err } = await run(`resource create ${id} service command=/bin/${id}`);
    expect(err, id).toContain("a split makes each side");
    serve(7, (applied().at(-1) as { text: string }).text);
  }
  expect((await run("resource create ip vip ip=10.0.0.100/24")).err).not.toContain("a split");
});

describe("a batch", () => {
  test("is private, reaches the cluster only when pushed, and can be pushed again", async () => {
    expect(statSync(file).mode & 0o777).toBe(0o600);
    await inFile("resource create a dummy");
    await run(`resource disable a -f ${file}`);
    expect(daemon.requests).toEqual([]);
    await run(`cluster cib-push ${file} diff-against=original`);
    const text = `${TEXT}resources:\n  a: { agent: dummy, meta: { target-role: Stopped } }\n`;
    serve(8, text);
    await inFile("resource enable a");
    await run(`cluster cib-push ${file}`);
    expect(applied()).toMatchObject([{ baseVersion: 7, text }, { baseVersion: 8 }]);
  });

  test("does not overwrite a later change", async () => {
    serve(8);
    expect([(await run(`cluster cib-push ${file}`)).exit, applied()]).toEqual([6, []]);
  });

  test("may be incomplete, but is not pushed then", async () => {
    await inFile("property unset no-quorum-policy", "resource create a systemd:postgresql");
    expect([(await run(`cluster cib-push ${file}`)).exit, applied()]).toEqual([5, []]);
    await inFile("property set no-quorum-policy=stop", "cluster verify");
  });

  test.each([
    ["node standby node1", 2],
    ["stonith fence node1 --yes", 2],
    ["cluster stop --all --yes", 2],
    ["resource create a dummy --wait", 2],
    ["resource defaults resource-stickyness=1", 5],
    ["constraint order a then b", 5],
    ["resource create a dummy --dry-run", 0],
  ])("and the cluster stay as they are after %s", async (line, exit) => {
    const before = written();
    for (const whole of [`-f ${file} ${line}`, `${line} -f ${file}`])
      expect([(await run(whole)).exit, written(), daemon.requests]).toEqual([exit, before, []]);
  });
});

test.each([
  ["resource", "a: { agent: dummy }\ng: { group: [a] }\nb: { agent: dummy }\n"],
  ["resource config g", "g: { group: [a] }\na: { agent: dummy }\n"],
  ["resource group list", "g: [a]\n"],
  ["resource defaults", "priority: 1\n"],
  ["resource op defaults config", "there are no operation defaults\n"],
  ["constraint ref a", "there are no constraints\n"],
  ["constraint ref b", expect.stringContaining("{ first: g, then: b }")],
  ["constraint --full", expect.stringContaining("order-g-b-mandatory")],
  ["stonith", "there are no fence devices\n"],
  ["property", expect.stringContaining("no-quorum-policy=stop")],
])("%s lists a part of the definition", async (line, expected) => {
  await inFile("resource create a dummy --group g", "resource create b dummy");
  expect(await inFile("constraint order g then b", "resource defaults priority=1", line)).toEqual(
    expected,
  );
});

test("a resource that becomes promotable gets a default monitor for each role", async () => {
  await inFile("resource create a stateful op start timeout=9", "resource promotable a");
  expect(parse(written()).resources.a.operations.monitor).toMatchObject([
    { role: "Promoted" },
    { role: "Unpromoted" },
  ]);
});

describe("fence devices", () => {
  const outlet = (id: string) =>
    `stonith create ${id} fence_apc ip=${id}.invalid pcmk_host_map=node1:1;node2:2`;

  test("one of two outlets is not deleted from its level", async () => {
    await inFile(outlet("a"), outlet("b"), "stonith level add 1 node1 a b");
    expect((await run(`-f ${file} stonith delete a`)).err).toContain("needs all of a, b");
  });

  test("deleting the last one does not turn fencing off", async () => {
    expect(await inFile(outlet("a"), "stonith delete a", "property")).toContain(
      "fencing-enabled=true",
    );
  });

  test("the plug of another node is refused without its target", async () => {
    await inFile("stonith create vm fence_virsh ip=host.invalid plug=node1");
    expect((await run(`-f ${file} stonith update vm plug=node2`)).err).toContain(
      "the device fences node1",
    );
    await inFile("stonith update vm plug=node2 pcmk_host_list=node2");
  });
});

test.skipIf(lacks("fence_ipmilan")).each([
  ["stonith list ipmi", "fence_ipmilan\n"],
  ["stonith describe fence_ipmilan --full", "lanplus (boolean"],
  ["resource describe IPaddr2", "cidr_netmask"],
  ["resource agents ocf:heartbeat", "ocf:heartbeat:apache\n"],
  ["resource providers", "heartbeat\n"],
])("%s shows installed agents", async (line, expected) => {
  expect((await run(line)).out).toContain(expected);
});

test("cluster setup writes a definition", async () => {
  const nodes = "a addr=10.0.0.1 b addr=10.0.0.2 c addr=10.0.0.3";
  await run(`cluster setup shop --start ${nodes} --directory ${daemon.runDir}`);
  const { cluster, nodes: found } = parse(
    readFileSync(join(daemon.runDir, "cluster.yaml"), "utf8"),
  );
  expect([cluster, Object.keys(found)]).toEqual(["shop", ["a", "b", "c"]]);
});

test("the manual's editing commands succeed in their order", async () => {
  const nodes = daemon.status.nodes.map((node) => ({ ...node, features: ["rename"] as const }));
  daemon.status = { ...daemon.status, nodes };
  const page = readFileSync(new URL("../../src/manual/definition.md", import.meta.url), "utf8");
  for (const line of commandLines(page.split("\n## Edit with commands\n")[1]!)) {
    const { exit, err } = await run(line.replace(/^paceline |"/g, "").replace("batch.yaml", file));
    expect(exit, `${line}: ${err}`).toBe(0);
    const last = applied().at(-1);
    if (last?.method === "config-apply") serve(7, last.text);
  }
  expect(written()).toContain("cache-clone");
}, 120_000);
