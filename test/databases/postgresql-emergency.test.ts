import { expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { FollowedPage } from "../support/followed-page.ts";
import { succeeds } from "../support/lab-outage.ts";
import { labTerminals } from "../support/lab-terminals.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { stopByHand } from "./postgresql-forks.ts";
import { DEBIAN_PROGRAMS, insert, keysOn, PostgresqlLab, sql, TEST_MS } from "./postgresql-lab.ts";

test.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "the page no-primary leads from the loss of two nodes to a database that accepts writes",
  { timeout: TEST_MS },
  async () => {
    const db = new PostgresqlLab();
    const [node1, node2, node3] = db.nodes as [LabNode, LabNode, LabNode];
    db.start();
    if ((await db.primary()) !== node1)
      await succeeds(node1, "resource", "switchover", "db", "node1");
    expect(await insert(await db.primary(), "before")).toBe(true);
    await db.until("node3 has the row", async () => (await keysOn(node3)).includes("before"));
    await Promise.all([node1.crash(), node2.crash()]);
    await db.until("the cluster is recovered", async () => {
      return (await node3.paceline("cluster", "recover", "--yes")).code === 0;
    });

    const page = new FollowedPage("no-primary", labTerminals(db.lab));
    await db.problem(node3, "--accept-loss");
    const choice = ["resource", "choose-data", "db", "node3", "--accept-loss", "--dry-run"];
    expect((await node3.paceline(...choice)).stdout).toMatch(
      /confirmed writes that node3 lacks are lost \(.*may be outdated/,
    );
    await page.follow("Confirmed commits could be lost", "node3");
    expect((await node3.paceline("history")).stdout).not.toContain("all is well again");
    await page.follow("Commits wait for a replica", "node3");
    await db.until("a commit is confirmed", () => insert(node3, "after"));
    expect((await keysOn(node3)).sort()).toEqual(["after", "before"]);
  },
);

test.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "the page no-primary keeps the commits of a copy that was promoted by hand",
  { timeout: TEST_MS },
  async () => {
    const db = new PostgresqlLab();
    const [node1, , node3] = db.nodes as [LabNode, LabNode, LabNode];
    db.start();
    if ((await db.verify("first")) !== node1)
      await succeeds(node1, "resource", "switchover", "db", "node1");
    await db.verify("second");
    await succeeds(node1, "resource", "maintenance", "db", "--wait");
    await stopByHand(node1);
    await sql(node3, "select pg_promote()");
    await sql(node3, "set synchronous_commit = local; insert into kept values ('by-hand')");
    await succeeds(node1, "resource", "manage", "db");

    await new FollowedPage("no-primary", labTerminals(db.lab)).follow(
      "A copy was promoted by hand",
    );
    expect(await db.verify("third")).toBe(node3);
    expect(await keysOn(node1)).toContain("by-hand");
  },
);
