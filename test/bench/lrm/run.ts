import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { Lab } from "../../../src/tools/lab/lab.ts";
import { canMakeNamespaces, until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { treeOf } from "../../../src/tools/lab/process-tree.ts";
import {
  allOnline,
  bootPacemaker,
  havePacemaker,
  isIdle,
  within,
} from "../../support/pacemaker-lab.ts";
import { table } from "../bench-table.ts";
import { type SplitTime, splitTime } from "./daemon-time.ts";
import { MONITOR_HEAD, monitors } from "./monitors.ts";

/**
 * How long many resources take: from the commit of a definition with N dummies until all have
 * started on three nodes, and until all have stopped; beside corosync + pacemaker with the same agent
 * in namespaces of the same kind. And what a thousand recurring monitors cost one node (`--monitors 0`: not).
 */
const { values } = parseArgs({
  options: {
    counts: { type: "string", default: "50,200,500" },
    "no-peer": { type: "boolean", default: false },
    monitors: { type: "string", default: "1000" },
  },
});

const NAMES = ["node1", "node2", "node3"];
const HEAD = ["resources", "cluster", "start s", "stop s", "daemons' CPU s", "agents' CPU s"];
const TIMEOUT_MS = 600_000;

if (!canMakeNamespaces()) {
  process.stdout.write("needs root: network namespaces cannot be made here\n");
  process.exit(1);
}

const rows = [HEAD];
for (const count of values.counts.split(",").filter(Boolean).map(Number)) {
  rows.push(await withLab((lab) => paceline(lab, count)));
  if (values["no-peer"]) continue;
  if (havePacemaker()) rows.push(await withLab((lab) => pacemaker(lab, count)));
  else rows.push([String(count), "corosync + pacemaker", "not installed"]);
}
if (rows.length > 1) process.stdout.write(`${table(rows)}\n`);
if (values.monitors !== "0") {
  process.stdout.write(`${table([MONITOR_HEAD, await monitors(Number(values.monitors))])}\n`);
}

async function withLab(measure: (lab: Lab) => Promise<string[]>): Promise<string[]> {
  const lab = new Lab({ nodes: NAMES, definition: definitionOf(0, false), logLevel: "warn" });
  try {
    return await measure(lab);
  } finally {
    lab.close();
  }
}

function definitionOf(count: number, isStopped: boolean): string {
  const names = Array.from({ length: count }, (_, i) => `  r${i}: { agent: dummy }`);
  return `cluster: many
nodes:
${NAMES.map((name, i) => `  ${name}: 10.77.0.${i + 1}`).join("\n")}
messaging: { key-file: KEYFILE }
properties: { fencing-enabled: false, stop-all-resources: ${isStopped} }
resources:${count === 0 ? " {}" : `\n${names.join("\n")}`}
`;
}

async function paceline(lab: Lab, count: number): Promise<string[]> {
  for (const node of lab.nodes) node.start();
  await until("the cluster has settled", () => isSettled(lab), 60_000);
  const before = timeOf(lab);
  const active = async () =>
    lab.nodes.flatMap((node) => readdirSync(node.agentRunDir)).filter(isState).length;
  const startMs = await timed(() => apply(lab, definitionOf(count, false)), active, count);
  const after = timeOf(lab);
  const stopMs = await timed(() => apply(lab, definitionOf(count, true)), active, 0);
  const used = [after.ownMs - before.ownMs, after.childrenMs - before.childrenMs];
  return [String(count), "paceline", ...[startMs, stopMs, ...used].map(seconds)];
}

async function isSettled(lab: Lab): Promise<boolean> {
  const reports = await Promise.all(lab.nodes.map((node) => node.report()));
  return reports.every(
    (report) =>
      report?.dc && report.nodes.length === NAMES.length && report.transition.state === "idle",
  );
}

async function apply(lab: Lab, text: string): Promise<void> {
  const file = join(lab.directory, "new.yaml");
  writeFileSync(file, text.replaceAll("KEYFILE", join(lab.directory, "key")));
  const { code, stderr } = await (lab.nodes[0] as LabNode).paceline("config", "apply", file, "-y");
  if (code !== 0) throw new Error(`config apply failed: ${stderr}`);
}

function timeOf(lab: Lab): SplitTime {
  const times = lab.nodes.map(({ pid = 0 }) => splitTime(pid, treeOf(pid).slice(1)));
  return {
    ownMs: times.reduce((sum, { ownMs }) => sum + ownMs, 0),
    childrenMs: times.reduce((sum, { childrenMs }) => sum + childrenMs, 0),
  };
}

async function pacemaker(lab: Lab, count: number): Promise<string[]> {
  for (const node of lab.nodes) bootPacemaker(lab, node, 0, join(ROOT, "agents"));
  await until("all are online", () => allOnline(lab), 120_000);
  const first = lab.nodes[0] as LabNode;
  const option = (name: string, value: string) =>
    within(first, "crm_attribute", "--type", "crm_config", "--name", name, "--update", value);
  await option("stonith-enabled", "false");
  await until("all is idle", () => isIdle(lab), 60_000);
  const resources = Array.from({ length: count }, (_, i) => primitive(`r${i}`)).join("");
  const file = join(lab.directory, "resources.xml");
  writeFileSync(file, `<resources>${resources}</resources>`);
  const active = async () => {
    const lists = lab.nodes.map((node) => within(node, "ls", "/run/resource-agents"));
    return (await Promise.all(lists)).flatMap((each) => each.stdout.split("\n")).filter(isState)
      .length;
  };
  const commit = async () => {
    await within(first, "cibadmin", "--replace", "-o", "resources", "--xml-file", file);
  };
  const startMs = await timed(commit, active, count);
  const stop = async () => {
    await option("stop-all-resources", "true");
  };
  const stopMs = await timed(stop, active, 0);
  return [String(count), "corosync + pacemaker", seconds(startMs), seconds(stopMs), "-", "-"];
}

function primitive(id: string): string {
  return `<primitive id="${id}" class="ocf" provider="paceline" type="dummy"><operations><op id="${id}-m" name="monitor" interval="10s" timeout="20s"/></operations></primitive>`;
}

function isState(file: string): boolean {
  return file.startsWith("paceline-dummy-") && file.endsWith(".state");
}

async function timed(
  begin: () => Promise<void>,
  active: () => Promise<number>,
  wanted: number,
): Promise<number> {
  const begun = performance.now();
  await begin();
  await until(`${wanted} are active`, async () => (await active()) === wanted, TIMEOUT_MS);
  return performance.now() - begun;
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
