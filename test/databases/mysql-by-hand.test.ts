import { rmSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { asRoot, DATA, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, keysOn, MysqlLab, needsOf, TEST_MS } from "./mysql-lab.ts";
import { onHost, succeed } from "./postgresql-lab.ts";

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("lets no member vote that was overwritten with its backup, or whose label was deleted", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const [member, other] = db.others(primary);
      // After this restart, the next one has nothing new to write into the label.
      await db.standby(member);
      await succeed(member.paceline("node", "online", member.name));
      await db.verify("restarted");
      await db.standby(member);
      await succeed(onHost(member, `cp -a ${DATA} /var/log/backup`));
      await succeed(member.paceline("node", "online", member.name));
      await db.verify("backed-up");

      const unblock = await db.block(other, "input", "tcp sport 3306");
      await db.write(primary, "confirmed-by-one");
      await Promise.all(db.nodes.map((node) => node.crash()));
      await unblock();
      await succeed(onHost(member, `cp -a /var/log/backup/. ${DATA}`));
      for (const node of [member, other]) node.start();
      await db.problem(other, `${member.name} no longer has its data`);
      primary.start();
      await db.verify("returned");
      await db.problem(primary, "it was restored, or copied from elsewhere");

      await db.standby(member);
      rmSync(member.host!.pathOf(`${DATA}/paceline.id`));
      await succeed(member.paceline("node", "online", member.name));
      await db.verify("copied-again");
      expect(db.nodes.flatMap(setAside)).toEqual(setAside(member));
      expect(setAside(member)).toHaveLength(2);
    });

    test("takes back a replica that was started by hand, but holds one that was written to", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const [replica] = db.others(primary);
      const startInMaintenance = async () => {
        await db.standby(replica);
        await succeed(primary.paceline("node", "maintenance", replica.name));
        await succeed(primary.paceline("node", "online", replica.name));
        await db.startByHand(replica);
      };
      await startInMaintenance();
      await succeed(primary.paceline("node", "ready", replica.name));
      await db.verify("taken-back");
      expect(setAside(replica)).toEqual([]);

      await startInMaintenance();
      await asRoot(replica, [
        "SET GLOBAL read_only = 0",
        "INSERT INTO shop.written VALUES ('fork')",
      ]);
      await succeed(primary.paceline("node", "ready", replica.name));
      await db.problem(primary, "promoted by hand");
      await db.write(primary, "beside-fork");
      expect(setAside(replica)).toEqual([]);
      await succeed(primary.paceline("resource", "reinit", "db", replica.name, "--accept-loss"));
      await db.verify("copied");
      expect(await keysOn(replica)).not.toContain("fork");
    });
  });
}

describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB", { timeout: TEST_MS }, () => {
  test("replaces a replica that was overwritten with the result of mariadb-backup", async () => {
    const db = new MysqlLab("MariaDB");
    const [replica] = db.others(await db.start());
    const backup = "mariadb-backup --target-dir=/var/log/backup";
    await succeed(onHost(replica, `${backup} --backup --user=root && ${backup} --prepare`));
    await db.verify("after-backup");
    await db.standby(replica);
    await succeed(onHost(replica, `cp -a /var/log/backup/. ${DATA} && chown -R mysql: ${DATA}`));
    await succeed(replica.paceline("node", "online", replica.name));
    await db.verify("copied");
    expect(setAside(replica)).toHaveLength(1);
  });
});
