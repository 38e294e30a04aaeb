import { availableParallelism, loadavg } from "node:os";
import { parseArgs } from "node:util";
import { canMakeNamespaces } from "../../../src/tools/lab/lab-commands.ts";
import { startHogs } from "../../support/hogs.ts";
import { hasKeepalived } from "../../support/keepalived-lab.ts";
import { havePacemaker } from "../../support/pacemaker-lab.ts";
import { setup as buildReleases, RELEASE_0_4 } from "../../support/released-build.ts";
import { summarize, table } from "../bench-table.ts";
import { countStolen } from "../stolen-time.ts";
import type { Case } from "./cuts.ts";
import { pacemakerOutages } from "./failover-pacemaker.ts";
import { falseFailovers } from "./false-failover.ts";
import { keepalivedOutages, keepalivedStops } from "./keepalived.ts";
import { migrateOutages, pacelineOutages } from "./paceline.ts";

/**
 * Client-seen outage of a VIP after the active node's link is cut, beside Debian's keepalived in
 * the same namespaces with the same advertisement interval; and that of a planned migration, beside
 * a keepalived that is ended in good order.
 */
const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "15" },
    intervals: { type: "string", default: "1000,100,10" },
    nodes: { type: "string", default: "2,3" },
    /** Seconds that each cluster, ours and the peer's, has run before its first cut. */
    settle: { type: "string", default: "15" },
    "no-peer": { type: "boolean", default: false },
    /** Corosync and pacemaker too, once for each number of nodes: minutes each. */
    pacemaker: { type: "boolean", default: false },
    /** The node that is cut off is the DC as well. */
    "lose-dc": { type: "boolean", default: false },
    /** So many processes do nothing but compute meanwhile. */
    busy: { type: "string", default: "0" },
    /** … and each of them has a share of the processors of its own, as another service has. */
    apart: { type: "boolean", default: false },
    "no-migrate": { type: "boolean", default: false },
    /** How many addresses move at once. */
    addresses: { type: "string", default: "1" },
    /** … each as a resource of its own. */
    separate: { type: "boolean", default: false },
    /** Release 0.4 too, as a second row. */
    earlier: { type: "boolean", default: false },
    /** Another row for this build with these cluster properties, such as "grace-period: 0". */
    properties: { type: "string" },
    /** Instead of all that: so many minutes without a fault on a busy machine. */
    "false-failover-minutes": { type: "string" },
    "false-failover-interval": { type: "string", default: "100" },
    hogs: { type: "string", default: String(availableParallelism()) },
  },
});
const hasPeer = !values["no-peer"];

if (!canMakeNamespaces()) {
  process.stdout.write("needs root: network namespaces cannot be made here\n");
  process.exit(1);
}
const intervals = values.intervals.split(",").filter(Boolean).map(Number);
const isCompared =
  intervals.length > 0 || !values["no-migrate"] || values["false-failover-minutes"] !== undefined;
if (hasPeer && isCompared && !hasKeepalived()) {
  process.stdout.write("keepalived is not installed: install it, or run without it by --no-peer\n");
  process.exit(1);
}
if (values["false-failover-minutes"] !== undefined) {
  await watchForFalseFailovers(Number(values["false-failover-minutes"]));
  process.exit();
}
const stopHogs = startHogs(Number(values.busy), values.apart);
const runs = Number(values.runs);
const settleMs = Number(values.settle) * 1000;
const rows: string[][] = [
  [
    "interval",
    "nodes",
    "runs",
    "paceline min/median/max ms",
    "keepalived min/median/max ms",
    "ratio",
    "stolen s",
  ],
];
const count = Number(values.addresses);
const further = Array.from(
  { length: count - 1 },
  (_, i) => `10.77.${1 + Math.floor(i / 250)}.${(i % 250) + 1}/16`,
);
const common = { runs, settleMs, further, isSeparate: values.separate };
/** The configurations of paceline that are measured beside one run of the peer, by the suffix of their rows. */
const variants = new Map<string, Partial<Case>>([["", {}]]);
if (values.properties !== undefined)
  variants.set(`, ${values.properties}`, { properties: values.properties });
if (values.earlier) {
  await buildReleases();
  variants.set(`, release ${RELEASE_0_4.version}`, { program: RELEASE_0_4.daemon });
}
for (const interval of intervals) {
  for (const nodes of values.nodes.split(",").map(Number)) {
    const wanted = { ...common, interval, nodes, losesDc: values["lose-dc"] };
    await compare(`${interval} ms`, wanted, pacelineOutages, keepalivedOutages);
  }
}
if (!values["no-migrate"]) {
  const wanted = { ...common, interval: 100, nodes: 3 };
  const name = count === 1 ? "planned, 100 ms" : `planned, ${count} addresses`;
  await compare(name, wanted, migrateOutages, keepalivedStops);
}
process.stdout.write(`\n${table(rows)}\n`);
for (const nodes of values.pacemaker ? values.nodes.split(",").map(Number) : []) {
  const outages =
    havePacemaker() && (await pacemakerOutages({ interval: 1000, nodes, runs, settleMs }));
  const text = outages ? `${summarize(outages).text} ms` : "not installed";
  process.stdout.write(`corosync + pacemaker, ${nodes} nodes, default times: ${text}\n`);
}
stopHogs();

type Outages = (wanted: Case) => Promise<number[]>;

/** Measures each variant and the peer, and adds a row for each variant. */
async function compare(name: string, wanted: Case, ours: Outages, theirs: Outages): Promise<void> {
  const measured = [];
  for (const [suffix, variant] of variants) {
    const stolen = countStolen();
    const own = summarize(await ours({ ...wanted, ...variant }));
    measured.push({ suffix, own, stolen: stolen() });
  }
  const peer = hasPeer ? summarize(await theirs(wanted)) : undefined;
  for (const { suffix, own, stolen } of measured) {
    const row = [
      name + suffix,
      String(wanted.nodes),
      String(wanted.runs),
      own.text,
      peer?.text ?? "not run",
      peer === undefined ? "-" : (own.median / peer.median).toFixed(2),
      stolen,
    ];
    rows.push(row);
    process.stdout.write(`${row.join("  |  ")}\n`);
  }
}

async function watchForFalseFailovers(minutes: number): Promise<void> {
  const interval = Number(values["false-failover-interval"]);
  const hogs = Number(values.hogs);
  const found = await falseFailovers({ interval, nodes: 3, minutes, hogs, peer: hasPeer });
  const { moves, verdicts, stalls, longestGapMs, stolenMs, pausesMs, peerTakeovers } = found;
  const load = loadavg()[0]?.toFixed(1);
  process.stdout.write(
    `${minutes} minutes without a fault, 3 nodes, ${interval} ms, ${hogs} hogs, load average ${load}, ${(stolenMs / 1000).toFixed(1)} s stolen:\n` +
      `  ${moves} moves of the address, ${verdicts.length} false verdicts, the client waited ${longestGapMs.toFixed(0)} ms at most\n`,
  );
  if (pausesMs.length > 0) {
    const longest = pausesMs.slice(0, 10).join(", ");
    process.stdout.write(`  a processor paused ${pausesMs.length} times; longest: ${longest} ms\n`);
  }
  for (const line of [...verdicts, ...stalls].sort()) process.stdout.write(`  ${line}\n`);
  if (peerTakeovers !== undefined) {
    process.stdout.write(`  keepalived beside it: ${peerTakeovers} times a backup became master\n`);
  }
  process.exitCode = moves + verdicts.length === 0 ? 0 : 1;
}
