import { describe, expect, test } from "vitest";
import { identify } from "../../src/drivers/common/runtime-files.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  driverPid,
  onHost,
  PostgresqlLab,
  serverPid,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "PostgreSQL's driver",
  { timeout: TEST_MS },
  () => {
    test("is replaced without harm to its server, and is not needed for a stop", async () => {
      const db = new PostgresqlLab();
      db.start();
      const primary = await db.verify("first");
      const servers = db.nodes.map(serverPid);
      for (const signal of ["SIGKILL", "SIGSTOP"]) {
        const drivers = db.nodes.map((node) => driverPid(node)!);
        for (const pid of drivers) process.kill(pid, signal);
        await db.until("all are replaced", async () =>
          db.nodes.every((node) => ![undefined, ...drivers].includes(driverPid(node))),
        );
        await db.verify(signal);
      }
      expect(db.nodes.map(serverPid)).toEqual(servers);
      expect(await primary.hasFailure()).toBe(false);

      const pids = [driverPid(primary)!, serverPid(primary)];
      process.kill(pids[0]!, "SIGSTOP");
      await primary.kill();
      await db.until("the guardian ends both", async () => !pids.some(identify));
      await db.verify("last", db.others(primary));
    });

    test("notices a hung postmaster, although its own session still works", async () => {
      const db = new PostgresqlLab();
      db.start();
      const primary = await db.verify("first");
      process.kill(serverPid(primary), "SIGSTOP");
      await db.problem(primary, "the server does not answer");
      await db.until("the monitor fails", () => primary.hasFailure());
      await db.verify("second");
    });

    test("reports a replica that no longer admits it", async () => {
      const db = new PostgresqlLab();
      db.start();
      const [replica] = db.others(await db.verify("first"));
      await succeed(onHost(replica, `sed -i '1i local all all reject' ${DATA}/pg_hba.conf`));
      await db.problem(replica, "pg_hba.conf rejects connection");
    });

    test("logs in with the owner's password file", async () => {
      const db = new PostgresqlLab("nodes: [node1]");
      const node = db.nodes[0]!;
      const script = `umask 077; cd ~postgres; echo secret >password; echo "*:*:*:postgres:secret" >.pgpass
      ${DEBIAN_PROGRAMS}/initdb -N -A scram-sha-256 --pwfile password ${DATA}`;
      await succeed(onHost(node, `runuser -u postgres -- sh -ec '${script}'`));
      db.start();
      await db.until("it is promoted", async () =>
        (await node.report())?.resources.some(
          ({ replication }) => replication?.state === "primary",
        ),
      );
      expect(await node.hasFailure()).toBe(false);
    });
  },
);
