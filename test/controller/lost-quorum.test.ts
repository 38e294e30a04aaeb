import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { quorumWaitMs } from "../../src/controller/peers/lost-quorum.ts";

const FENCING = `fencing:
  devices: { bmc: { agent: exec, params: { off: x, on: x, status: x } } }
`;

/** How long three nodes with an interval of a second stop nothing after they lost quorum. */
function waits(resources: string, more = ""): number | undefined {
  const text = `cluster: lab
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { advert-interval: 1s }
resources:
${resources}${more}`;
  const { definition } = loadDefinition(text);
  return definition && quorumWaitMs(definition);
}

const DATABASE = "  db: { agent: systemd:postgresql }\n";
const ADDRESS = "  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }\n";

test("what is lost with the quorum goes on only as long as the others start nothing", () => {
  expect(waits(DATABASE, FENCING)).toBe(2_000);
  expect(waits(DATABASE)).toBe(500);
  // The others give a database the time to stop, and an address none.
  expect(waits(ADDRESS + DATABASE)).toBe(500);
  expect(waits(ADDRESS)).toBe(0);
});

test.each([
  ["by itself", "  db: { agent: systemd:postgresql, meta: { requires: quorum } }\n", ""],
  ["by its clone", `${DATABASE}  dbs: { clone: db, meta: { requires: quorum } }\n`, ""],
  ["by default", DATABASE, "defaults: { resource: { requires: quorum } }\n"],
])("nor where they start something before this node is fenced, %s", (_how, resources, more) => {
  expect(waits(resources, FENCING + more)).toBe(0);
});
