import { describe, expect, test } from "vitest";
import { MysqlLab, needsOf, valueOn } from "../databases/mysql-lab.ts";
import { asRoot, setAside, tryAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";

describe.skipIf(lacks(...needsOf("MariaDB")))("the MariaDB example", { timeout: 400_000 }, () => {
  test("keeps commits that lagging replicas have not applied, and discards an unconfirmed one", async () => {
    const db = new MysqlLab("MariaDB");
    const primary = await db.start();
    const replicas = db.others(primary);
    for (const node of replicas) await db.delayApplier(node);
    for (let i = 0; i < 20; i++) await db.write(primary, `lagging-${i}`);
    for (const node of replicas)
      expect(await valueOn(node, "(SELECT count(*) FROM shop.written)")).toBe("1");

    db.lab.setCable(primary, false);
    const unconfirmed = tryAsRoot(
      primary,
      ["INSERT INTO shop.written VALUES ('unconfirmed')"],
      60_000,
    );
    await db.commitWaits(primary);
    await primary.crash();
    expect(await unconfirmed).toBeUndefined();
    await db.verify("failed-over", replicas);

    db.lab.setCable(primary, true);
    primary.start();
    await db.verify("returned");
    for (const node of db.nodes)
      expect(await asRoot(node, ["SELECT * FROM shop.written WHERE name = 'unconfirmed'"])).toEqual(
        [],
      );
    expect(setAside(primary)).toEqual([]);
  });
});
