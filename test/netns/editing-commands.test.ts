import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { paceline } from "../cli/fake-daemon.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: editing # a comment
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
`;

describe.skipIf(lacks(NAMESPACES))("editing a running cluster", { timeout: 120_000 }, () => {
  let lab: Lab;
  let pair: LabNode[];
  const run = (line: string) => paceline(lab.node("node1").runDir, line);
  const must = async (line: string) => {
    const { exit, out, err } = await run(line);
    expect(exit, `${line}: ${out}${err}`).toBe(0);
    return out;
  };
  const places = async () =>
    (await lab.node("node1").report())?.resources.flatMap(({ nodes }) => nodes);

  beforeAll(async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    pair = lab.nodes.slice(0, 2);
    await pair[1]!.exec("ip", "address", "add", "10.77.0.52/24", "dev", "eth0");
    await pair[1]!.exec("ip", "route", "add", "10.99.0.0/24", "via", "10.77.0.53");
    for (const node of pair) node.start();
    await formed(pair);
  }, 120_000);
  afterAll(() => lab.close());

  test("creates and places a group", async () => {
    await must("resource create disk dummy --group shop --wait");
    await must("resource create db dummy op monitor interval=30s --group shop --wait");
    await must("node attribute node2 site=main");
    await must("constraint location shop rule score=500 site eq main --wait");
    expect(await places()).toEqual(["node2", "node2"]);
    expect(await must("config show")).toContain("editing # a comment\n");
  });

  test.each([
    ["10.77.0.52/24", /on node2: the host already has 10.77.0.52 on eth0: .* would remove it/],
    ["10.77.0.53/24", /on node2: 10.77.0.53 is a gateway/],
    ["10.78.0.9/24", /on node1, node2: 10.78.0.9 is in no subnet/],
    ["10.77.0.99/24", /^$/],
  ])("compares the new address %s with the network of each node", async (ip, warning) => {
    const { err } = await run(`resource create ip vip ip=${ip} --dry-run`);
    expect(err).toMatch(warning);
  });

  test("stops and starts all resources", async () => {
    await must("cluster stop --all --yes");
    expect(await places()).toEqual([]);
    await must("property set batch-limit=9 --wait");
    expect(await run("status --check")).toMatchObject({
      exit: 1,
      out: expect.stringContaining("cluster start --all"),
    });
    expect((await run("resource start db")).err).toContain("cluster start --all");
    await must("cluster start --all --yes");
    expect(await places()).toEqual(["node2", "node2"]);
  });

  test("keeps exactly the concurrent changes that it acknowledges", async () => {
    const names = ["one", "two", "three"];
    const runs = await Promise.all(names.map((name) => run(`node attribute node1 ${name}=set`)));
    const text = await must("config show");
    expect(runs.map(({ exit }) => exit)).toEqual(
      names.map((name) => (text.includes(`${name}: set`) ? 0 : 6)),
    );
    expect(text).toContain(": set");
  });

  test("stops a group before it deletes it, and rolls that back", async () => {
    const { version } = JSON.parse(await must("config show --json"));
    expect(await must("resource delete shop --wait")).toMatch(
      /stopping shop first.*no resource is touched\nsettled/s,
    );
    expect(await places()).toEqual([]);
    await must(`config rollback ${version} --wait`);
    expect(await places()).toEqual(["node2", "node2"]);
  });

  test("renames a member of a group that was stopped by hand, and then the group", async () => {
    await must("resource stop shop --wait");
    await must("resource rename disk volume");
    expect(await must("resource rename shop store --wait")).toContain("stop:shop moves to store");
    expect(await places()).toEqual([]);
    await must("resource start store --wait");
    expect(await places()).toEqual(["node2", "node2"]);
  });

  test("adds a node by its join file, and removes it once it has stopped", async () => {
    const added = lab.node("node3");
    const { joinFile } = JSON.parse(await must("node add node3 addr=10.77.0.3 --json"));
    await must("resource update db meta priority=5");
    await must(`init --join ${joinFile} --directory ${added.directory}/joined`);
    copyFileSync(join(added.directory, "joined/cluster.yaml"), added.configFile);
    added.start();
    await formed(lab.nodes);
    expect(await run("node remove node3")).toMatchObject({
      exit: 1,
      err: expect.stringContaining("systemctl disable"),
    });
    await added.stop();
    await formed(pair);
    expect(await must("node remove node3")).toContain("on node3: systemctl disable --now paceline");
    expect(await must("config show")).toContain("priority: 5");
  });
});
