import { afterEach, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { DatabaseLab } from "./database-lab.ts";
import { MARIADB } from "./mariadb.ts";

const FILES = ["/usr/sbin/mariadbd", "/usr/lib/ocf/resource.d/heartbeat/mariadb"];

let lab: DatabaseLab | undefined;
afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, ...FILES))(
  "MariaDB keeps what a replica has acknowledged, whatever ends",
  async () => {
    lab = new DatabaseLab(MARIADB);
    await lab.endure();
    expect(lab.lab.nodes).toHaveLength(3);
  },
  1_200_000,
);
