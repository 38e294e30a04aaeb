import { existsSync, readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { canMakeNamespaces } from "../../../src/tools/lab/lab-commands.ts";
import { ADDRESS } from "../../drills/safety/safety-definition.ts";
import { ipmiDevice } from "../../support/ipmi-lab.ts";
import { haveIpmi } from "../../support/ipmi-sim.ts";
import { summarize, table } from "../bench-table.ts";
import { countStolen } from "../stolen-time.ts";
import { measureIdle, type Shares } from "./idle-primary.ts";
import { type Manager, NODES } from "./managed-servers.ts";
import { patroni } from "./patroni.ts";
import { measureOutages, OUTAGES, type OutageName } from "./postgresql-outages.ts";

/* The time without a confirmed write under the shipped PostgreSQL example and under Patroni, and the idle cost. */

const PARTS = [...Object.keys(OUTAGES), "bmc", "idle"];
const USAGE = `usage: npm run bench postgresql -- [--only PART,…] [--runs N] [--idle-seconds N] [--no-peer]
parts: ${PARTS.join(", ")}`;

const { values } = parseArgs({
  options: {
    only: { type: "string", default: PARTS.join() },
    runs: { type: "string", default: "3" },
    "idle-seconds": { type: "string", default: "60" },
    "no-peer": { type: "boolean", default: false },
  },
});
const parts = values.only.split(",");
const outages = parts.filter((part): part is OutageName => Object.hasOwn(OUTAGES, part));
const hasBmc = parts.includes("bmc");
const hasOutages = outages.length > 0 || hasBmc;

const PACELINE: Manager = {
  name: "paceline",
  definition: `${readFileSync(join(ROOT, "etc/examples/postgresql.yaml"))}messaging: { key-file: KEYFILE }\n`,
  hosts: [ADDRESS],
  cycleMs: 2_000,
  boot: (_, node) => node.start(),
  isSettled: async (primary) => (await primary.paceline("status", "--check")).code === 0,
  switchOver: (primary, replica) => primary.paceline("resource", "switchover", "db", replica.name),
};

const devices = NODES.map((name, i) => `bmc${i + 1}: ${ipmiDevice(name, i + 1)}`);
/** The samples follow one another so closely that the default limit would leave nodes switched off. */
const FENCED: Manager = {
  ...PACELINE,
  name: "paceline with BMCs",
  definition: `${PACELINE.definition.replace("fencing-enabled: false", "fencing-loop-limit: 0")}fencing: { devices: { ${devices.join(", ")} } }\n`,
  hasBmcs: true,
};

/** The shortest timers are the minimum values in Patroni's documentation. */
const peers =
  values["no-peer"] || !hasOutages
    ? []
    : [patroni("Patroni, defaults", [30, 10, 10]), patroni("Patroni, shortest", [20, 1, 3])];

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function refusal(): string | undefined {
  const areNumbers = [values.runs, values["idle-seconds"]].every((text) => /^[1-9]\d*$/.test(text));
  if (!areNumbers || !parts.every((part) => PARTS.includes(part))) return USAGE;
  const files = peers.length > 0 ? ["/usr/bin/patroni", "/usr/bin/etcd"] : [];
  if (!canMakeNamespaces() || !["/usr/lib/postgresql", ...files].every(existsSync)) {
    return "needs root for network namespaces, postgresql, and patroni with etcd-server (or --no-peer)";
  }
  return hasBmc && !haveIpmi() ? "the part bmc needs ipmitool and openipmi" : undefined;
}

async function compareOutages(runs: number): Promise<void> {
  // Patroni asks no BMC, so both power losses are compared with the same samples.
  const confirmed: OutageName[] = hasBmc ? ["power"] : [];
  // All clusters run at once, so that they see the same load. Most of their time is spent waiting.
  const [ours, fenced, ...theirs] = await Promise.all([
    measureOutages(PACELINE, outages, runs),
    measureOutages(FENCED, confirmed, runs),
    ...peers.map((peer) => measureOutages(peer, [...outages, ...confirmed], runs)),
  ]);
  const row = (title: string, name: OutageName, samples: readonly number[]): string[] => {
    const own = summarize(samples);
    const others = theirs.map((results) => summarize(results.get(name)!));
    const ratios = others.flatMap(({ text, median }) => [text, (own.median / median).toFixed(3)]);
    return [title, own.text, ...ratios];
  };
  const columns = ["paceline", ...peers.flatMap(({ name }) => [name, "ratio"])];
  print(
    table([
      [`ms, min / median / max of ${runs}`, ...columns],
      ...[...ours].map(([name, samples]) => row(OUTAGES[name].title, name, samples)),
      ...[...fenced].map(([name, samples]) =>
        row("power loss that the BMC confirms", name, samples),
      ),
    ]),
  );
}

function printShares(title: string, shares: Shares): void {
  const sorted = [...shares].sort(([, a], [, b]) => b - a);
  const total = sorted.reduce((sum, [, share]) => sum + share, 0);
  const rows = [["total", total] as const, ...sorted.filter(([, share]) => share >= 0.05)];
  const lines = rows.map(([name, share]) => [name, share.toFixed(2)]);
  print(`\n${table([[title, "% of a core"], ...lines])}`);
}

const refused = refusal();
if (refused !== undefined) {
  print(refused);
  process.exit(1);
}
const stolen = countStolen();
if (hasOutages) await compareOutages(Number(values.runs));
if (parts.includes("idle")) {
  const { accounted, sampled, isDc } = await measureIdle(PACELINE, Number(values["idle-seconds"]));
  printShares(`idle primary's node (${isDc ? "the" : "not the"} DC)`, accounted);
  if (sampled.size > 0) printShares("sampled by perf afterwards, by thread name", sampled);
}
print(`load average ${loadavg()[0]?.toFixed(1)}, ${stolen()} s stolen`);
