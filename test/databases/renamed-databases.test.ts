import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ExampleLab } from "./example-lab.ts";
import { DEBIAN_PROGRAMS, PostgresqlLab, setAside, succeed, TEST_MS } from "./postgresql-lab.ts";
import { REDIS_LONG_FORM, replicating } from "./redis.ts";
import { attributesOf } from "./replicated-lab.ts";

const command = (node: LabNode, line: string) => succeed(node.paceline(...line.split(" ")));

/** Defines the database again under a name that has no record. */
async function loseRecord(node: LabNode, resources: string): Promise<void> {
  const file = `${node.directory}/next.yaml`;
  writeFileSync(file, readFileSync(node.configFile, "utf8").replace(/\bdb\b(?!-)/g, "again"));
  await command(node, `resource delete ${resources} --wait`);
  await command(node, `config apply ${file}`);
}

async function expectRefusal(node: LabNode): Promise<void> {
  const { stderr } = await node.paceline("resource", "choose-data", "again", node.name);
  expect(stderr).toContain(`${node.name} may lack confirmed writes`);
}

test.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "PostgreSQL keeps its commits under other names",
  { timeout: TEST_MS },
  async () => {
    const db = new PostgresqlLab();
    db.start();
    await command(await db.verify("first"), "resource rename db shop --wait");
    await command(await db.verify("renamed"), "config rollback 1 --wait");
    const primary = await db.verify("rolled-back");
    expect(db.nodes.flatMap((node) => setAside(node, "replaced"))).toEqual([]);

    const [outdated] = db.others(primary);
    await outdated.stop();
    await db.verify("missed", db.others(outdated));
    await loseRecord(primary, "db");
    await db.problem(primary, `no report about the data on ${outdated.name}`);
    await expectRefusal(primary);
    outdated.start();
    await db.problem(primary, `${outdated.name} at 0/`);
    await expectRefusal(outdated);
    await db.until("the newest copy is proven", async () =>
      (await attributesOf(primary))?.["paceline-choice-again-server"]?.startsWith("first "),
    );
    await command(primary, `resource choose-data again ${primary.name}`);
    await db.verify("chosen");
  },
);

test.skipIf(lacks(NAMESPACES, "/usr/bin/redis-server"))(
  "Redis keeps its writes under other names",
  { timeout: TEST_MS },
  async () => {
    const cluster = new ExampleLab(REDIS_LONG_FORM);
    onTestFinished(() => cluster.lab.close());
    await cluster.prepare();
    cluster.start();
    const [outdated] = cluster.without(await replicating(cluster)) as [LabNode];
    const others = cluster.without(outdated);
    await cluster.expectAllWrites();
    await outdated.stop();
    await cluster.expectAllWrites(others);
    for (const line of ["resource rename db cache --wait", "config rollback 1 --wait"]) {
      await command(others[0]!, line);
      await cluster.expectAllWrites(others);
    }

    const primary = await cluster.primary(others);
    await loseRecord(primary, "db-set db-ip");
    outdated.start();
    await cluster.until("the copies are compared", async () =>
      (await attributesOf(outdated))?.["paceline-problem-again"]?.includes("cannot be compared"),
    );
    await expectRefusal(outdated);
    await command(primary, `resource choose-data again ${primary.name} --accept-loss`);
    await cluster.expectAllWrites();
  },
);
