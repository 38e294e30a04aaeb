import { onTestFinished } from "vitest";
import { BRIDGE_FILTER, LOOP_DEVICES, NAMESPACES } from "../../support/prerequisites.ts";
import { showEvidence } from "../drill-evidence.ts";
import { DRILL_KINDS } from "../drill-kinds.ts";
import { DatabaseCluster } from "./database-cluster.ts";

export const POSTGRESQL_NEEDS = [
  NAMESPACES,
  BRIDGE_FILTER,
  LOOP_DEVICES,
  "mkfs.ext4",
  "perl",
  "pg_ctlcluster",
];

/** Runs the PostgreSQL example, without fencing, until the current test ends. */
export async function startPostgresql(
  edit = (example: string): string => example,
): Promise<DatabaseCluster> {
  const kind = DRILL_KINDS.find(({ name }) => name === "postgresql-unfenced")!;
  const cluster = new DatabaseCluster(kind, edit);
  onTestFinished(({ task }) => {
    if (task.result?.state === "fail") process.stderr.write(`${showEvidence(cluster.records())}\n`);
    cluster.close();
  });
  await cluster.start();
  return cluster;
}
