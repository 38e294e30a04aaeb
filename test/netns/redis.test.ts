import { expect, onTestFinished, test } from "vitest";
import { ExampleLab } from "../databases/example-lab.ts";
import { REDIS, replicating } from "../databases/redis.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

test.skipIf(lacks(NAMESPACES, "/usr/bin/redis-server"))(
  "the Redis example keeps confirmed writes through a killed server and power losses",
  async () => {
    const cluster = new ExampleLab(REDIS);
    onTestFinished(() => cluster.lab.close());
    await cluster.prepare();
    cluster.start();
    const first = await replicating(cluster);
    await cluster.expectAllWrites();

    cluster.killServer(first);
    await cluster.expectAllWrites();

    await Promise.all(cluster.lab.nodes.map((node) => node.crash()));
    cluster.start();
    await cluster.expectAllWrites();

    const last = await replicating(cluster);
    await last.crash();
    const survivors = cluster.without(last);
    await cluster.expectAllWrites(survivors);
    expect(await cluster.missingOn(await cluster.primary(survivors))).toEqual([]);
  },
  600_000,
);
