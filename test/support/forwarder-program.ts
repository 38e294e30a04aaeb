import { createInterface } from "node:readline";
import { Forwarder } from "../../src/io/forwarding/forwarder.ts";
import type { ForwardingTable } from "../../src/model/network/forwarding.ts";

/**
 * A forwarder without a daemon. Each line on the input is a table, `release`, or `at ADDRESS`, the node's own in its
 * cluster; each is answered by a line that says what forwards now. The end of the input leaves all as it is, as for a restart.
 * Usage: forwarder-program RUN-DIR [PATH-OF-TOOLS]
 */
const NODE = "director";
const [runDir = "", path] = process.argv.slice(2);
let answer = "[]";
const forwarder = new Forwarder({
  runDir,
  node: NODE,
  ...(path === undefined ? {} : { path }),
  onForwarding: (services) => {
    answer = JSON.stringify(services);
  },
  warn: (message) => process.stderr.write(`${message}\n`),
});
const lines = createInterface({ input: process.stdin });
for await (const line of lines) {
  if (line === "release") await forwarder.release();
  else if (line.startsWith("at ")) forwarder.configure(clusterAround(line.slice(3)));
  else await forwarder.apply(JSON.parse(line) as ForwardingTable);
  process.stdout.write(`${answer}\n`);
}
forwarder.close();

function clusterAround(address: string): Parameters<Forwarder["configure"]>[0] {
  const node = { role: "full", votes: 1, addresses: [address] } as const;
  return { cluster: "balanced", nodes: [NODE, "other"].map((name) => ({ ...node, name })) };
}
