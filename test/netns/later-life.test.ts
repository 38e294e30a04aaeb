import { rmSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { INCARNATION_KEY } from "../../src/controller/peers/outlived-node.ts";
import { FileStorage } from "../../src/io/storage/file-storage.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: clocks
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
`;

const YEAR_MS = 365 * 24 * 3_600_000;

let lab: Lab | undefined;

afterEach(() => lab?.close());

test.skipIf(lacks(NAMESPACES))(
  "a node installed anew whose clock is a year behind: it starts anew by itself, and is taken in",
  { timeout: 60_000 },
  async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    const [, , node3] = lab.nodes;
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    // Its clock was a year ahead of the one that it has now.
    await node3!.stop();
    const opened = await FileStorage.open(node3!.stateDir);
    if (!opened.ok) throw new Error(opened.diagnostic.message);
    const bytes = new TextEncoder().encode(String(Date.now() + YEAR_MS));
    await opened.storage.persist([{ key: INCARNATION_KEY, bytes }]);
    await opened.storage.close();
    node3!.start();
    await formed(lab.nodes);
    await node3!.kill();
    rmSync(node3!.stateDir, { recursive: true });
    node3!.start();
    await node3!.ended();
    expect(node3!.logEntries().some(({ event }) => event === "outlived")).toBe(true);
    // As systemd does after such an end.
    node3!.start();
    await formed(lab.nodes);
  },
);
