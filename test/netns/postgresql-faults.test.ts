import { describe, expect, test } from "vitest";
import { POSTGRESQL_NEEDS, startPostgresql } from "../drills/databases/started-postgresql.ts";
import { lacks } from "../support/prerequisites.ts";

describe.skipIf(lacks(...POSTGRESQL_NEEDS))("the PostgreSQL example", { timeout: 400_000 }, () => {
  test("keeps every confirmed write and restores all copies after a cut and a power loss", async () => {
    const cluster = await startPostgresql();
    await expect(cluster.failOver("isolation")).resolves.toBeUndefined();
    await expect(cluster.failOver("power-cut")).resolves.toBeUndefined();
  });
});
