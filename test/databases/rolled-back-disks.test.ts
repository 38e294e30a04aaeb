import { describe, expect, onTestFinished, test } from "vitest";
import { connectControl } from "../../src/io/control/control-client.ts";
import { parseRecord } from "../../src/replication/database-record.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { DatabaseCluster } from "../drills/databases/database-cluster.ts";
import { DRILL_KINDS } from "../drills/drill-kinds.ts";
import { BRIDGE_FILTER, LOOP_DEVICES, lacks, NAMESPACES } from "../support/prerequisites.ts";
import { needsOf, TEST_MS } from "./mysql-lab.ts";
import { DEBIAN_PROGRAMS } from "./postgresql-lab.ts";

async function floorOn(node: LabNode) {
  const { resource } = (await node.report())!.resources.find((row) => row.promotable)!;
  const client = await connectControl({ runDir: node.runDir });
  const { value } = await client.request({ method: "record", name: resource });
  client.close();
  return parseRecord(value).floor;
}

for (const [name, needs] of Object.entries({
  postgresql: [NAMESPACES, DEBIAN_PROGRAMS],
  mariadb: needsOf("MariaDB"),
  mysql: needsOf("MySQL"),
})) {
  describe.skipIf(lacks(...needs, BRIDGE_FILTER, LOOP_DEVICES))(name, { timeout: TEST_MS }, () => {
    test("promotes no replica that was rolled back to a snapshot, and waits for the primary", async () => {
      const cluster = new DatabaseCluster(
        DRILL_KINDS.find((kind) => kind.name === `${name}-unfenced`)!,
      );
      onTestFinished(() => cluster.close());
      await cluster.start();
      const { room, checks } = cluster;
      const primary = checks.writer();
      const replicas = room.machines.filter((machine) => machine !== primary);
      const rollBacks = replicas.map(({ volume }) => volume!.takeSnapshot());
      // The first new floor may have been measured before the snapshots.
      const floors = new Set();
      await checks.awaitNo(async () =>
        floors.add(await floorOn(primary.node)).size < 3 ? "the floor has not advanced" : undefined,
      );

      primary.outages = 1;
      for (const machine of room.machines) machine.halt();
      for (const rollBack of rollBacks) rollBack();
      const { node } = replicas[0]!;
      await checks.awaitNo(async () => {
        const { stdout } = await node.paceline("status");
        // The positions are known only in an election, so the DC asks for a promotion, which is refused.
        const isRefused = /no replica has received all.*--accept-loss/s.test(stdout);
        return isRefused && !stdout.includes(" Promoted") ? undefined : stdout;
      });

      expect(checks.writer()).toBe(primary);
      primary.outages = 0;
      await checks.awaitNo(() => checks.trouble(cluster.nodes));
    });
  });
}
