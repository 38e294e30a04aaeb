import { afterEach, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { DatabaseLab } from "./database-lab.ts";
import { ZOOKEEPER } from "./zookeeper.ts";

const FILES = ["/usr/share/java/zookeeper.jar", "/usr/bin/java", "/usr/bin/nc"];

let lab: DatabaseLab | undefined;
afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, ...FILES))(
  "ZooKeeper keeps what a majority has acknowledged, whatever ends",
  async () => {
    lab = new DatabaseLab(ZOOKEEPER);
    await lab.endure();
    expect(lab.lab.nodes).toHaveLength(3);
  },
  600_000,
);
