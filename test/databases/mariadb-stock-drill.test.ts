import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { DatabaseCluster } from "../drills/databases/database-cluster.ts";
import type { DrilledDatabase } from "../drills/databases/drilled-database.ts";
import {
  asRoot,
  createMariadb,
  MARIADB,
  openAsRoot,
  SCHEMA,
  tryAsRoot,
} from "../drills/databases/drilled-mysql.ts";
import { DRILL_KINDS } from "../drills/drill-kinds.ts";
import { BRIDGE_FILTER, LOOP_DEVICES, lacks } from "../support/prerequisites.ts";
import { needsOf, valueOn } from "./mysql-lab.ts";

const example = join(ROOT, "test/databases/mariadb-stock.yaml");
const NEEDS = [
  ...needsOf("MariaDB"),
  BRIDGE_FILTER,
  LOOP_DEVICES,
  "/usr/lib/ocf/resource.d/heartbeat/mariadb",
  "bc",
];

/** Prepared as the comments of that definition say. */
const STOCK: DrilledDatabase = {
  ...MARIADB,
  example,
  hasOnePrimary: false,
  install(host) {
    MARIADB.install(host);
    createMariadb(host);
    const commands = readFileSync(example, "utf8")
      .match(/(?<=^# {3}).*/gm)!
      .join("\n");
    const prepare = ["sh", join(ROOT, "test/databases/prepare-example.sh"), commands];
    const env = { ...process.env, N: /hostname node(\d)/.exec(host.commands)![1] };
    execFileSync(
      "unshare",
      ["--mount", "--uts", "--net", "sh", "-c", `${host.commands} && exec "$@"`, "sh", ...prepare],
      { env },
    );
  },
  async admitClients(node) {
    const [state] = (await tryAsRoot(node, ["SELECT @@read_only AS value"])) ?? [];
    // A privileged client would write to the replicas.
    if (state?.["value"] === "0")
      await tryAsRoot(node, [...SCHEMA.slice(0, -1), "GRANT INSERT ON shop.* TO admin"]);
    return (await tryAsRoot(node, ["SHOW GRANTS FOR admin"])) !== undefined;
  },
};

describe.skipIf(lacks(...NEEDS))("the database drill", { timeout: 600_000 }, () => {
  test("fails on the stock MariaDB agent, which loses rows when the replicas lag", async () => {
    const kind = DRILL_KINDS.find(({ name }) => name === "mariadb-unfenced")!;
    const cluster = new DatabaseCluster(kind, (text) => text, STOCK);
    onTestFinished(() => cluster.close());
    await cluster.start();
    const roles = await Promise.all(cluster.nodes.map((node) => valueOn(node, "@@read_only")));
    const primary = cluster.nodes[roles.indexOf("0")]!;
    const lock = await openAsRoot(primary);
    await lock.query("LOCK TABLES shop.written READ");
    const position = await valueOn(primary, "@@gtid_binlog_pos");
    for (const node of cluster.nodes.filter((each) => each !== primary)) {
      await until(
        "it has caught up",
        async () => (await valueOn(node, "@@gtid_slave_pos")) === position,
      );
      await asRoot(node, ["STOP SLAVE", "CHANGE MASTER TO MASTER_DELAY = 20", "START SLAVE"]);
    }
    const before = cluster.counts["confirmed writes"]!;
    lock.quit();
    await until(
      "more writes are confirmed",
      async () => cluster.counts["confirmed writes"]! > before + 100,
    );
    const confirmed = cluster.counts["confirmed writes"]!;
    const verdict = cluster.failOver("power-cut").then(() => "passed", String);
    // Read at once: commits that wait for the other replica, which has applied more, soon use up all connections.
    const kept = await until(
      "a successor is writable",
      async () => {
        for (const node of cluster.nodes.filter((each) => each !== primary))
          if ((await valueOn(node, "@@read_only")) === "0")
            return await valueOn(node, "(SELECT count(*) FROM shop.written)");
        return undefined;
      },
      120_000,
    );
    expect(Number(kept)).toBeGreaterThan(0);
    expect(Number(kept)).toBeLessThan(confirmed);
    expect(await verdict).toMatch(/has lost|no recovery/);
  });
});
