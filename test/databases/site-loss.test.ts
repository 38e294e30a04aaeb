import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { replicationMetrics } from "../../src/monitoring/replication-metrics.ts";
import { ip, run } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { DRILL_KINDS } from "../drills/drill-kinds.ts";
import { SiteCluster } from "../drills/sites/site-cluster.ts";
import { DNS_SERVER } from "../drills/sites/site-network.ts";
import { problemsOn } from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { succeed } from "./postgresql-lab.ts";

const PROGRAMS = ["named", "nsupdate", "dig", "pg_createcluster", "mariadb-backup"];

function created(name: string, edit?: (text: string, lab: string) => string) {
  const cluster = new SiteCluster(DRILL_KINDS.find((kind) => kind.name === name)!, edit);
  onTestFinished(() => cluster.close());
  return cluster;
}

async function started(name: string) {
  const cluster = created(name);
  await cluster.start();
  const witness = cluster.nodes[4]!;
  const until = (what: string, isSo: () => Promise<unknown>) =>
    cluster.checks.awaitNo(async () => ((await isSo()) ? undefined : `not yet: ${what}`));
  return { cluster, witness, until };
}

describe.skipIf(lacks(NAMESPACES, ...PROGRAMS)).each([
  ["sites-postgresql", "bytes"],
  ["sites-mariadb", "transactions"],
])("%s", { timeout: 1_200_000 }, (name, unit) => {
  test("survives the loss of a site, and moves away and back on command", async () => {
    const { cluster, witness } = await started(name);
    await cluster.play("the primary's site loses power");
    const [home, other] = cluster.mainSites();
    const primary = cluster.checks.writer();
    await succeed(witness.paceline("drill", home, "--yes"));
    await cluster.awaitHealth();
    expect(cluster.checks.writer()).toBe(primary);

    await succeed(witness.paceline("site", "standby", home, "--wait", "3min"));
    await cluster.checks.awaitNo(() =>
      cluster.checks.trouble(cluster.machinesAt(other).map(({ node }) => node)),
    );
    expect(await problemsOn(witness)).toContain("no replica at another site");
    expect((await witness.paceline("node", "online", primary.name)).stderr).toContain(
      `site online ${home}`,
    );
    await succeed(witness.paceline("site", "online", home));
    await cluster.awaitHealth();
    expect(cluster.mainSites()[0]).toBe(other);
  });

  test("continues with one site after cluster recover and choose-data, and the others yield", async () => {
    const { cluster, until } = await started(name);
    const [home, other] = cluster.mainSites();
    const survivors = cluster.machinesAt(other).map(({ node }) => node);
    const [first] = survivors as [LabNode];
    const says = (text: string) =>
      until(text, async () => (await first.paceline("status")).stdout.includes(text));
    cluster.switchOff(cluster.machinesAt(home, "office"));
    await says("paceline cluster recover");
    await succeed(first.paceline("cluster", "recover", "--yes"));
    await says("--accept-loss");
    // Replicas that have not yet seen the outdated record are asked to promote, and refuse.
    await until(
      "the cluster is idle",
      async () => (await first.report())?.transition.state === "idle",
    );
    const { stdout } = await first.paceline("status");
    expect(stdout).not.toContain(" Promoted");
    const advice = /paceline (resource choose-data \S+ node\d --accept-loss)/.exec(stdout)![1]!;
    await succeed(first.paceline(...advice.split(" ")));
    await cluster.checks.awaitNo(() => cluster.checks.trouble(survivors));
    cluster.heal();
    await cluster.awaitHealth();
    expect(cluster.mainSites()[0]).toBe(other);
  });

  test("with confirm-at: same-site, reports what the loss of the site would cost, and asks before it loses that", async () => {
    const { cluster, witness, until } = await started(name);
    const file = join(witness.directory, "next.yaml");
    const text = readFileSync(join(witness.directory, "disk/cluster.yaml"), "utf8");
    writeFileSync(file, text.replace("      address: {", "      confirm-at: same-site\n$&"));
    await succeed(witness.paceline("config", "apply", file, "--yes"));
    await until("a gap", async () =>
      (await problemsOn(witness)).includes("would need --accept-loss"),
    );
    const [home, other] = cluster.mainSites();
    // Only replication stalls, so the replicas stay members of the cluster.
    for (const { node } of cluster.machinesAt(other))
      await node.exec(
        "nft",
        "table ip stall { chain c { type filter hook input priority 0; tcp sport { 3306, 5432 } iif eth0 drop; }; }",
      );
    await until("a cost in the metrics and in status", async () => {
      const metrics = replicationMetrics((await witness.report())!);
      const cost = metrics.find((each) => each.name.endsWith(`site_loss_${unit}`))?.samples[0]
        ?.value;
      return (
        Number(cost) > 0 && (await witness.paceline("status")).stdout.includes("only at this site")
      );
    });
    cluster.switchOff(cluster.machinesAt(home));
    for (const { node } of cluster.machinesAt(other))
      await node.exec("nft", "delete table ip stall");
    await until("the advice", async () =>
      (await witness.paceline("status")).stdout.match(/choose-data .* --accept-loss/),
    );
    expect((await witness.report())!.resources.filter(({ role }) => role === "Promoted")).toEqual(
      [],
    );
  });
});

test.skipIf(lacks(NAMESPACES, ...PROGRAMS))(
  "a DNS server that is down moves no primary, and gets the update when it is back",
  { timeout: 900_000 },
  async () => {
    const { cluster, witness, until } = await started("sites-postgresql");
    const onServer = (rules: string) =>
      run("ip", ["netns", "exec", cluster.room.lab.clientNamespace, "nft", rules]);
    await onServer(
      "table ip down { chain c { type filter hook input priority 0; tcp dport 53 reject; }; }",
    );
    const target = cluster.machinesAt(cluster.mainSites()[1])[0]!;
    await witness.paceline("resource", "switchover", "db", target.name);
    await until("a failed start", async () =>
      (await witness.report())?.failures.some(({ resource }) => resource === "db-provider"),
    );
    await onServer("delete table ip down");
    await cluster.awaitHealth();
    expect(cluster.checks.writer()).toBe(target);
  },
);

test.skipIf(lacks(NAMESPACES, ...PROGRAMS))(
  "a route follows the primary to the address of its site",
  { timeout: 900_000 },
  async () => {
    const service = "10.9.0.100";
    const cluster = created("sites-mariadb", (text, lab) =>
      text.replace(
        /kind: dns.*ttl: 5/s,
        () => `kind: command
        address: ${service}
        assign: sh ${lab}/router route replace "$ADDRESS" via "$TARGET"
        holder: route=$(sh ${lab}/router route show "$ADDRESS") && echo "$route" | cut -d' ' -f3`,
      ),
    );
    const { directory, switchNamespace, clientNamespace } = cluster.room.lab;
    const router = `/proc/${process.pid}/root/run/netns/${switchNamespace}`;
    writeFileSync(join(directory, "router"), `exec nsenter --net=${router} ip "$@"\n`);
    for (const { node } of cluster.machinesAt("east", "west"))
      ip("-n", node.namespace, "addr", "add", `${service}/32`, "dev", "lo");
    const update = join(directory, "update");
    writeFileSync(
      update,
      `server ${DNS_SERVER}\nupdate add db.example.org 60 A ${service}\nsend\n`,
    );
    const nsupdate = ["nsupdate", "-v", "-k", join(directory, "dns.key"), update];
    await cluster.checks.awaitNo(async () => {
      const { code, stderr } = await run("ip", ["netns", "exec", clientNamespace, ...nsupdate]);
      return code === 0 ? undefined : stderr;
    });
    await cluster.start();
    const [, other] = cluster.mainSites();
    await cluster.play("the primary's site loses power");
    const { stdout } = await run("ip", ["-n", switchNamespace, "route", "show", service]);
    expect(stdout).toContain(`via ${other === "east" ? "10.1.0.100" : "10.2.0.100"}`);
  },
);
