import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ExampleLab, onHost } from "./example-lab.ts";
import { mariadbExample, startApplication } from "./mariadb.ts";

const FILES = ["/usr/sbin/mariadbd", "/usr/lib/ocf/resource.d/heartbeat/mariadb"];
const timeout = 600_000;

describe.skipIf(lacks(NAMESPACES, ...FILES))("MariaDB under the stock agent", { timeout }, () => {
  let cluster: ExampleLab;
  let primary: LabNode;

  beforeEach(async () => {
    cluster = new ExampleLab(mariadbExample("../../test/databases/mariadb-stock.yaml"));
    await startApplication(cluster);
    primary = await cluster.primary();
  }, timeout);
  afterEach(() => cluster.lab.close());

  /** A machine without power resets no connection. After a reset, the stock agent would restart the replicas. */
  function cutPower(): Promise<void> {
    cluster.lab.setCable(primary, false);
    return primary.crash();
  }

  test("keeps confirmed writes when the server with the address is killed", async () => {
    await cluster.whileWriting(async () => {
      cluster.killServer(primary);
      await cluster.until("the failure is recorded", () => primary.hasFailure());
    });
    await cluster.expectAllWrites(cluster.without(primary));
  });

  test("keeps confirmed writes when the node with the address loses power", async () => {
    await cluster.whileWriting(cutPower);
    await cluster.expectAllWrites(cluster.without(primary));
  });

  test("keeps confirmed writes when all nodes lose power", async () => {
    await cluster.whileWriting(() => Promise.all(cluster.lab.nodes.map((node) => node.crash())));
    cluster.start();
    await cluster.expectAllWrites();
  });

  test("confirms no write while the replicas receive nothing", async () => {
    const rule = "tcp sport 3306 ip daddr 10.77.0.1-10.77.0.3 drop";
    const table = `table ip cut { chain out { type filter hook output priority 0; ${rule}; }; }`;
    expect((await primary.exec("nft", table)).stderr).toBe("");
    expect(await cluster.tryWrite()).toBe(0);
    await primary.crash();
    await cluster.expectAllWrites(cluster.without(primary));
  });

  test("keeps confirmed writes when the primary's cable is pulled", async () => {
    await cluster.whileWriting(async () => cluster.lab.setCable(primary, false));
    await cluster.expectAllWrites(cluster.without(primary));
    cluster.lab.setCable(primary, true);
    await cluster.until("it has quorum", async () => (await primary.report())?.quorum.quorate);
    await cluster.expectAllWrites(cluster.without(primary));
  });

  test("loses writes that no replica has applied, as its comments warn", async () => {
    const replicas = cluster.without(primary);
    const delay = "STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 40; START SLAVE";
    for (const node of replicas) await onHost(node, "mariadb", "-e", delay);
    await cluster.write();
    await cutPower();
    const missing = await cluster.missingOn(await cluster.primary(replicas));
    expect(missing).not.toContain("k0");
    expect(missing).not.toEqual([]);
  });
});
