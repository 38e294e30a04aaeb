import { afterAll, beforeAll, describe, test } from "vitest";
import { startHogs } from "../support/hogs.ts";
import { Lab } from "../support/lab.ts";
import { canMakeNamespaces, until } from "../support/lab-commands.ts";
import type { LabNode } from "../support/lab-node.ts";

const usable = canMakeNamespaces();
if (!usable) console.warn("skipped: many daemons on a busy machine (no namespaces)");

const NAMES = Array.from({ length: 16 }, (_, index) => `node${index + 1}`);
const nodes = NAMES.map((name, index) => `  ${name}: 10.77.0.${index + 1}`).join("\n");
const definition = `cluster: many
nodes:
${nodes}
messaging: { key-file: KEYFILE }
properties: { fencing-enabled: false }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }
`;

/** One for each processor of the machine that these tests are made for. */
const HOGS = 2;

describe.skipIf(!usable)("sixteen daemons on a machine that has other work", () => {
  let lab: Lab;
  let endHogs: () => void;
  beforeAll(() => {
    lab = new Lab({ nodes: NAMES, definition });
    endHogs = startHogs(HOGS);
  }, 60_000);
  afterAll(() => {
    endHogs?.();
    lab?.close();
  });

  async function holders(): Promise<LabNode[]> {
    const held = await Promise.all(lab.nodes.map((node) => node.hasAddress("10.77.0.100")));
    return lab.nodes.filter((_, index) => held[index]);
  }

  test("started together, they form one cluster, and the address is up once", async () => {
    for (const node of lab.nodes) node.start();
    const isWell = async () => {
      const report = await lab.nodes[0]?.report();
      const online = report?.nodes.filter(({ state }) => state === "online").length;
      return online === NAMES.length && report?.resources[0]?.nodes.length === 1;
    };
    await until("all is well", isWell, 240_000);
    await until("one node holds the address", async () => (await holders()).length === 1);
  }, 300_000);

  test("the holder is cut off: it lets go, and one other node takes the address", async () => {
    const holder = await until("somebody holds it", async () => (await holders())[0]);
    lab.setCable(holder, false);
    const hasMoved = async () => {
      const now = await holders();
      return now.length === 1 && now[0] !== holder;
    };
    await until("another node alone holds the address", hasMoved, 90_000);
  }, 150_000);
});
