import { renameSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { answers, define, edit, reports, reportsNothing } from "./postgresql-changes.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  insert,
  onHost,
  PostgresqlLab,
  pathOn,
  serverPid,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";
import { issueCertificates } from "./test-certificates.ts";

const PLACE = "/etc/postgresql";
const SSL = `parameters: { ssl: on, ssl_cert_file: ${PLACE}/node.crt, ssl_key_file: ${PLACE}/node.key }`;
const AUTHORITY = "our ca's.crt";
const ENCRYPTED =
  "select count(*) filter (where ssl), count(*) from pg_stat_replication join pg_stat_ssl using (pid)";

/** Connects as a replica would, but without TLS. */
async function admitsPlaintext(from: LabNode, to: LabNode): Promise<boolean> {
  const passwords = `${from.agentRunDir}/postgresql-db-server/pgpass`;
  const target = `host=10.77.0.${to.index} user=paceline passfile=${passwords} replication=true sslmode=disable`;
  const { code, stderr } = await onHost(from, `psql -w '${target}' -c IDENTIFY_SYSTEM`);
  if (code !== 0) expect(stderr).toContain("pg_hba.conf rejects");
  return code === 0;
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS, "/usr/bin/openssl"))(
  "PostgreSQL's replication",
  { timeout: TEST_MS },
  () => {
    test("requires and verifies TLS, also for copies and rewinds", async () => {
      const db = new PostgresqlLab();
      issueCertificates(db.lab, PLACE, AUTHORITY, "postgres");
      db.start();
      const primary = await db.verify("first");
      const [replica, other] = db.others(primary);
      const pids = db.nodes.map(serverPid);
      expect(await sql(primary, ENCRYPTED)).toBe("0|2");
      expect(await admitsPlaintext(replica, primary)).toBe(true);

      expect(await define(primary, "replication-tls: require")).toContain("needs ssl = on");
      await reports(db, replica, "server does not support SSL");
      const verified = (file: string) =>
        define(
          primary,
          SSL,
          "replication-tls: verify-full",
          `replication-ca-file: "${PLACE}/${file}"`,
        );
      await verified(AUTHORITY);
      await answers(db, [primary], ENCRYPTED, "2|2");
      expect(await admitsPlaintext(replica, primary)).toBe(false);
      await db.verify("second");

      await verified("stranger.crt");
      await reports(db, replica, "certificate verify failed | check the certificate there");
      await other.stop();
      renameSync(pathOn(other, DATA), pathOn(other, `${DATA}.away`));
      other.start();
      await reports(db, other, "certificate verify failed");
      await verified(AUTHORITY);
      await db.verify("copied");
      await reportsNothing(db);
      expect([primary, replica].map(serverPid)).toEqual(
        [primary, replica].map(({ index }) => pids[index - 1]),
      );

      db.lab.setCable(primary, false);
      expect(await insert(primary, "unconfirmed")).toBe(false);
      await db.verify("during-cut", [replica, other]);
      db.lab.setCable(primary, true);
      await answers(db, [await db.verify("rewound")], ENCRYPTED, "2|2");
      expect(setAside(primary, "diverged")).toHaveLength(1);
      expect(setAside(primary, "replaced")).toEqual([]);
    });

    test("obeys the user's rule against connections without TLS", async () => {
      const db = new PostgresqlLab(SSL);
      issueCertificates(db.lab, PLACE, AUTHORITY, "postgres");
      db.start();
      const primary = await db.verify("first");
      const [replica] = db.others(primary);
      expect(await admitsPlaintext(replica, primary)).toBe(true);
      for (const node of db.nodes)
        edit(node, `${DATA}/pg_hba.conf`, (text) => `${text}hostnossl all all 0.0.0.0/0 reject\n`);
      await db.until("the rule applies", async () => !(await admitsPlaintext(replica, primary)));
      await succeed(primary.paceline("resource", "switchover", "db"));
      await db.verify("second");
    });
  },
);
