import { existsSync, readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { canMakeNamespaces } from "../../../src/tools/lab/lab-commands.ts";
import { ADDRESS } from "../../drills/safety/safety-definition.ts";
import { summarize, table } from "../bench-table.ts";
import { countStolen } from "../stolen-time.ts";
import { patroni } from "./patroni.ts";
import { type Manager, measureOutages, OUTAGES } from "./postgresql-outages.ts";

/** The time without a confirmed write under the shipped PostgreSQL example, and under Patroni. */
const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "3" },
    "no-peer": { type: "boolean", default: false },
  },
});

const PACELINE: Manager = {
  name: "paceline",
  definition: `${readFileSync(join(ROOT, "etc/examples/postgresql.yaml"))}messaging: { key-file: KEYFILE }\n`,
  hosts: [ADDRESS],
  cycleMs: 2_000,
  boot: (_, node) => node.start(),
  isSettled: async (primary) => (await primary.paceline("status", "--check")).code === 0,
  switchOver: (primary, replica) => primary.paceline("resource", "switchover", "db", replica.name),
};

/** The shortest timers are the minimum values in Patroni's documentation. */
const peers = values["no-peer"]
  ? []
  : [patroni("Patroni, defaults", [30, 10, 10]), patroni("Patroni, shortest", [20, 1, 3])];

const files = [
  "/usr/lib/postgresql",
  ...(peers.length > 0 ? ["/usr/bin/patroni", "/usr/bin/etcd"] : []),
];
if (!canMakeNamespaces() || !files.every(existsSync)) {
  process.stdout.write(
    "needs root for network namespaces, postgresql, and patroni with etcd-server (or --no-peer)\n",
  );
  process.exit(1);
}
const runs = Number(values.runs);
const stolen = countStolen();
// All clusters run at once, so that they see the same load. Most of their time is spent waiting.
const [ours, ...theirs] = await Promise.all([
  measureOutages(PACELINE, runs),
  ...peers.map((peer) => measureOutages(peer, runs)),
]);

const head = [
  `ms, min / median / max of ${runs}`,
  "paceline",
  ...peers.flatMap(({ name }) => [name, "ratio"]),
];
const rows = Object.keys(OUTAGES).map((name) => {
  const own = summarize(ours.get(name)!);
  const others = theirs.map((results) => summarize(results.get(name)!));
  return [
    name,
    own.text,
    ...others.flatMap(({ text, median }) => [text, (own.median / median).toFixed(3)]),
  ];
});
process.stdout.write(
  `${table([head, ...rows])}\nload average ${loadavg()[0]?.toFixed(1)}, ${stolen()} s stolen\n`,
);
