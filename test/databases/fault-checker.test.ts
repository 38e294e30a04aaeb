import { describe, expect, test } from "vitest";
import { POSTGRESQL_NEEDS, startPostgresql } from "../drills/databases/started-postgresql.ts";
import { lacks } from "../support/prerequisites.ts";

describe.skipIf(lacks(...POSTGRESQL_NEEDS))("the database drill", { timeout: 400_000 }, () => {
  test("rejects asynchronous replication, with which a primary confirms writes while it is cut off", async () => {
    const cluster = await startPostgresql((example) =>
      example.replace("{ address:", "{ durability: async, address:"),
    );
    await expect(cluster.failOver("isolation")).rejects.toThrow(
      /has lost \d+ confirmed writes|^two primaries/,
    );
  });
});
