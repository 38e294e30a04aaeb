import { afterEach, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { DatabaseLab } from "./database-lab.ts";
import { GALERA } from "./galera.ts";

const FILES = ["/usr/lib/galera/libgalera_smm.so", "/usr/lib/ocf/resource.d/heartbeat/galera"];

let lab: DatabaseLab | undefined;
afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES, ...FILES))(
  "Galera keeps what a replica has acknowledged, whatever ends",
  async () => {
    lab = new DatabaseLab(GALERA);
    await lab.endure();
    expect(lab.lab.nodes).toHaveLength(3);
  },
  1_200_000,
);
