import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Replication } from "../../src/model/agents/agent-report.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, openAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ENGINES, keysOn, MysqlLab, needsOf } from "./mysql-lab.ts";
import { DEBIAN_PROGRAMS, PostgresqlLab, pathOn, sql, succeed, TEST_MS } from "./postgresql-lab.ts";
import type { ReplicatedLab } from "./replicated-lab.ts";

const READ_ADDRESS = "10.77.0.101";

type Release = () => void;

/** Locks make a statement take as long as the test needs, on the primary and on each replica. */
interface SlowStatement {
  lock(node: LabNode): Promise<Release>;
  run(primary: LabNode): Promise<unknown>;
  readonly user: string;
}

function reported(db: ReplicatedLab, node: LabNode, isSo: (each: Replication) => unknown) {
  return db.until(`${node.name} reports ${isSo}`, async () => {
    const rows = (await node.report())?.resources ?? [];
    const found = rows.find((row) => row.replication && row.nodes[0] === node.name)?.replication;
    return found !== undefined && Boolean(isSo(found)) && found;
  });
}

async function switchBehindLongStatement(
  db: ReplicatedLab,
  primary: LabNode,
  statement: SlowStatement,
  checkBacklog: (replica: LabNode) => Promise<void>,
): Promise<void> {
  const paceline = (line: string) => primary.paceline(...line.split(" "));
  const [slow, quick] = db.others(primary);
  const [releaseSlow, releaseQuick, releasePrimary] = await Promise.all(
    [slow, quick, primary].map(statement.lock),
  );
  const running = statement.run(primary);
  await reported(db, primary, ({ longWrite }) => (longWrite?.seconds ?? 0) >= 20);
  const preview = await paceline("resource switchover db --dry-run");
  expect(preview.stderr).toContain(`would end a long write (ALTER of user ${statement.user}`);
  expect(JSON.stringify(await primary.report())).not.toContain("confidential");
  releasePrimary!();
  await running;

  // No replica has reported the statement yet.
  const refusals = [
    "resource switchover db --wait 1s --json",
    `node drain ${primary.name} --wait 1s --json`,
  ];
  const [results] = await Promise.all([Promise.all(refusals.map(paceline)), checkBacklog(slow)]);
  for (const { code, stdout, stderr } of results) {
    expect(stdout + stderr).toContain("NO_SUCCESSOR");
    expect(code).toBe(1);
  }
  const report = (await primary.report())!;
  expect(report.overrides).toEqual([]);
  expect(report.nodeLosses?.find(({ node }) => node === primary.name)).toMatchObject({
    survives: true,
    delays: [{ resource: "db-server" }],
  });
  const { stdout } = await paceline("status");
  expect(stdout).toMatch(/\d s behind, .* to apply/);

  const switchover = paceline("resource switchover db");
  await reported(db, quick, ({ unapplied }) => (unapplied?.seconds ?? 0) >= 18);
  await db.write(primary, "while-waiting");
  releaseQuick!();
  const { stdout: progress, stderr } = await switchover;
  expect(stderr).toBe("");
  expect(progress).toMatch(new RegExp(`^waiting up to .*db is promoted on ${quick.name}`, "s"));
  releaseSlow!();
  expect(await db.verify("after")).toBe(quick);
  for (const node of [slow, primary])
    await reported(db, node, (each) => each.lagSeconds === 0 && each.applySeconds === 0);
}

test.skipIf(lacks(NAMESPACES, `${DEBIAN_PROGRAMS}/initdb`))(
  "a switchover of PostgreSQL waits for a replica to replay, while writes continue",
  async () => {
    const db = new PostgresqlLab("parameters: { max_standby_streaming_delay: -1 }");
    db.start();
    const primary = await db.verify("first");
    await sql(primary, "create table orders (id int)");
    await db.verify("second");
    const psql = (node: LabNode) => {
      const client = [`${DEBIAN_PROGRAMS}/psql`, "-XAtq", "-h", pathOn(node, "/run/postgresql")];
      const child = spawn("setpriv", ["--reuid", "postgres", ...client], { cwd: "/" });
      onTestFinished(() => void child.kill("SIGKILL"));
      return child;
    };
    const statement: SlowStatement = {
      user: "postgres",
      async lock(node) {
        const child = psql(node);
        child.stdin.write("begin; select count(*) from orders;\n");
        await once(child.stdout, "data");
        return () => child.stdin.end();
      },
      run(node) {
        const child = psql(node);
        child.stdin.end(
          "/* confidential */ alter table orders add note text default 'confidential';\n",
        );
        return once(child, "exit");
      },
    };
    await switchBehindLongStatement(db, primary, statement, async (replica) => {
      const backlog = await reported(db, replica, ({ lagSeconds = 0 }) => lagSeconds >= 4);
      expect(backlog.unapplied?.bytes).toBeGreaterThan(0);
      expect(backlog.unreceived?.seconds).toBe(0);
      expect(backlog.applySeconds).toBeUndefined();
    });
  },
  TEST_MS,
);

async function lockTable(node: LabNode): Promise<Release> {
  const session = await openAsRoot(node);
  onTestFinished(() => session.close());
  await session.query("LOCK TABLES shop.orders READ");
  return () => session.quit();
}

describe.each(ENGINES)("%s", (engine) => {
  const withServers = test.skipIf(lacks(...needsOf(engine)));

  withServers(
    "a switchover waits for a replica to apply, while writes continue",
    async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      await asRoot(primary, ["CREATE TABLE shop.orders (id INT PRIMARY KEY)"]);
      await db.verify("second");
      const alter =
        "/* confidential */ ALTER TABLE shop.orders ADD note CHAR(20) DEFAULT 'confidential'";
      const statement: SlowStatement = {
        user: "root",
        lock: lockTable,
        run: (node) => asRoot(node, [alter], TEST_MS),
      };
      await switchBehindLongStatement(db, primary, statement, async (replica) => {
        const backlog = await reported(db, replica, ({ lagSeconds = 0 }) => lagSeconds >= 4);
        expect(backlog.unapplied?.transactions).toBeGreaterThan(0);
        expect(backlog.unreceived?.seconds).toBe(0);
        expect(backlog.applySeconds! + backlog.lagSeconds!).toBeGreaterThanOrEqual(20);
      });
    },
    TEST_MS,
  );

  withServers(
    "max-lag limits the read address and a failover, and --force promotes no replica that lacks commits",
    async () => {
      const settings = ["durability: async", "max-lag: 1MB", `read-address: ${READ_ADDRESS}/24`];
      const db = new MysqlLab(engine, settings);
      const primary = await db.start();
      const replicas = db.others(primary);
      const write = (bytes: number) =>
        asRoot(primary, [`INSERT INTO shop.orders VALUES (NULL, repeat('x', ${bytes}))`]);
      const holder = (nodes: readonly LabNode[]) =>
        db.until("the read address moves", async () => {
          for (const node of nodes) if (await node.hasAddress(READ_ADDRESS)) return node;
          return undefined;
        });
      await asRoot(primary, ["CREATE TABLE shop.orders (id SERIAL PRIMARY KEY, body LONGTEXT)"]);
      await db.verify("second");
      const reader = await holder(replicas);
      const releases = await Promise.all(replicas.map(lockTable));
      await write(400_000);
      await asRoot(primary, ["FLUSH BINARY LOGS"]);
      await reported(db, reader, ({ lagSeconds = 0 }) => lagSeconds >= 6);
      expect(await reader.hasAddress(READ_ADDRESS)).toBe(true);
      await write(800_000);
      await holder([primary]);
      for (const release of releases) release();
      await holder(replicas);

      const restore = await db.block(primary, "output", "tcp sport 3306");
      await write(1_500_000);
      await db.write(primary, "far-ahead");
      await db.problem(primary, "LAG_EXCEEDED");
      await primary.crash();
      await db.problem(replicas[0], "confirmed commits could be lost");
      await restore();
      primary.start();
      const next = await db.verify("third");

      const [target] = db.others(next);
      const reconnect = await db.block(next, "output", "tcp sport 3306");
      await db.write(next, "unsent");
      const move = ["resource", "migrate", "db", target.name, "--role", "Promoted", "--force"];
      await succeed(next.paceline(...move));
      await db.until("the promotion has been refused", async () => {
        const { resources = [], failures = [] } = (await target.report()) ?? {};
        const isPromoted = resources.some(
          (row) => row.role === "Promoted" && row.nodes[0] === target.name,
        );
        expect(isPromoted && !(await keysOn(target)).includes("unsent")).toBe(false);
        return /not promoted|confirmed commits could be lost/.test(
          JSON.stringify([failures, await target.report()]),
        );
      });
      await reconnect();
      await succeed(next.paceline("resource", "clear", "db"));
      await succeed(next.paceline("resource", "cleanup", "db"));
      await db.verify("fourth");
    },
    TEST_MS,
  );
});
