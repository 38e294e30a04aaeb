import { afterEach, expect, test } from "vitest";
import { DatabaseLab } from "../databases/database-lab.ts";
import { REDIS } from "../databases/redis.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const FILES = ["/usr/bin/redis-server", "/usr/lib/ocf/resource.d/heartbeat/redis"];

let lab: DatabaseLab | undefined;
afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, ...FILES))(
  "Redis keeps what a replica has acknowledged, whatever ends",
  async () => {
    lab = new DatabaseLab(REDIS);
    await lab.endure();
    expect(lab.lab.nodes).toHaveLength(3);
  },
  600_000,
);
