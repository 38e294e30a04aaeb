import { afterEach, beforeEach, describe, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ExampleLab } from "./example-lab.ts";
import { mariadbExample, startApplication } from "./mariadb.ts";

const FILES = ["/usr/lib/galera/libgalera_smm.so", "/usr/lib/ocf/resource.d/heartbeat/galera"];
const timeout = 600_000;

describe.skipIf(lacks(NAMESPACES, ...FILES))("the Galera example", { timeout }, () => {
  let cluster: ExampleLab;
  let primary: LabNode;

  beforeEach(async () => {
    cluster = new ExampleLab(mariadbExample("galera.yaml"));
    await startApplication(cluster);
    primary = await cluster.primary();
  }, timeout);
  afterEach(() => cluster.lab.close());

  test("keeps confirmed writes when the server with the address is killed", async () => {
    await cluster.whileWriting(async () => {
      cluster.killServer(primary);
      await cluster.until("the failure is recorded", () => primary.hasFailure());
    });
    await cluster.expectAllWrites();
  });

  test("keeps confirmed writes when the node with the address loses power", async () => {
    await cluster.whileWriting(() => primary.crash());
    await cluster.expectAllWrites(cluster.without(primary));
    cluster.start();
    await cluster.expectAllWrites();
  });

  test("keeps confirmed writes when all nodes lose power", async () => {
    await cluster.whileWriting(() => Promise.all(cluster.lab.nodes.map((node) => node.crash())));
    cluster.start();
    await cluster.expectAllWrites();
  });

  test("keeps confirmed writes when the cable of the node with the address is pulled", async () => {
    await cluster.whileWriting(async () => cluster.lab.setCable(primary, false));
    await cluster.expectAllWrites(cluster.without(primary));
    cluster.lab.setCable(primary, true);
    await cluster.expectAllWrites();
  });

  test("keeps confirmed writes when an outdated node is the first to start again", async () => {
    const others = cluster.without(primary);
    await primary.stop();
    await cluster.expectAllWrites(others);
    await Promise.all(others.map((node) => node.crash()));
    primary.start();
    await cluster.until("its daemon answers", () => primary.report());
    cluster.start();
    await cluster.expectAllWrites();
  });
});
