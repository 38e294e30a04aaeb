import { availableParallelism, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Lab } from "../../../src/tools/lab/lab.ts";
import { canMakeNamespaces, until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabLogEntry, LabNode } from "../../../src/tools/lab/lab-node.ts";
import { startHogs } from "../../support/hogs.ts";
import { allOnline, bootPacemaker, havePacemaker, within } from "../../support/pacemaker-lab.ts";
import { table } from "../bench-table.ts";

/**
 * Minutes without a fault on a machine whose cores all have other work: who is taken for dead, and which
 * services are stopped for it. corosync + pacemaker run at the same time, so both bear the same load; each
 * with its defaults, three nodes and some dummies with a monitor every ten seconds.
 */
const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "30" },
    hogs: { type: "string", default: String(availableParallelism()) },
    resources: { type: "string", default: "6" },
  },
});

const NAMES = ["node1", "node2", "node3"];
const SERVICES = Array.from({ length: Number(values.resources) }, (_, i) => `r${i}`);
const HEAD = ["cluster", "nodes taken for dead", "services stopped"];

const DEFINITION = `cluster: busy
nodes:
${NAMES.map((name, i) => `  ${name}: 10.77.0.${i + 1}`).join("\n")}
messaging: { key-file: KEYFILE }
properties: { fencing-enabled: false }
resources:
${SERVICES.map((name) => `  ${name}: { agent: dummy, operations: { monitor: { interval: 10s } } }\n`).join("")}`;

if (!canMakeNamespaces()) {
  process.stdout.write("needs root: network namespaces cannot be made here\n");
  process.exit(1);
}

const ours = new Lab({ nodes: NAMES, definition: DEFINITION });
const theirs = new Lab({ nodes: NAMES, definition: DEFINITION });
let endHogs = (): void => undefined;
try {
  await startPaceline();
  const hasPeer = havePacemaker();
  if (hasPeer) await startPacemaker();
  endHogs = startHogs(Number(values.hogs));
  const before = [pacelineCounts(), hasPeer ? await pacemakerCounts() : [0, 0]] as const;
  const loads: number[] = [];
  for (let minute = 0; minute < Number(values.minutes); minute++) {
    await sleep(60_000);
    loads.push(loadavg()[0] ?? 0);
  }
  const counts = pacelineCounts();
  const rows = [HEAD, ["paceline", ...since(before[0], counts)]];
  const name = "corosync + pacemaker";
  rows.push([name, ...(hasPeer ? since(before[1], await pacemakerCounts()) : ["not installed"])]);
  const load = `${Math.min(...loads).toFixed(0)} to ${Math.max(...loads).toFixed(0)}`;
  process.stdout.write(`${values.minutes} minutes, load average ${load}\n\n${table(rows)}\n`);
  for (const { time, daemon, message } of falseLosses()) {
    process.stdout.write(`${time} ${daemon}: ${message}\n`);
  }
} finally {
  endHogs();
  ours.close();
  theirs.close();
}

function since(before: readonly number[], after: readonly number[]): string[] {
  return after.map((count, i) => String(count - (before[i] ?? 0)));
}

async function startPaceline(): Promise<void> {
  for (const node of ours.nodes) node.start();
  await until(
    "paceline runs all",
    async () => {
      const report = await ours.nodes[0]?.report();
      return report?.resources.every(({ nodes }) => nodes.length === 1);
    },
    300_000,
  );
}

/** As each node saw it: members lost to silence, and stops that were carried out. */
function pacelineCounts(): number[] {
  const stops = logged().filter(
    (each) => each.event === "operation-done" && each["operation"] === "stop",
  );
  return [falseLosses().length, stops.length];
}

function falseLosses(): LabLogEntry[] {
  return logged().filter((each) => each.event === "member-lost" && each["reason"] === "silent");
}

function logged(): LabLogEntry[] {
  return ours.nodes.flatMap((node) => node.logEntries());
}

async function startPacemaker(): Promise<void> {
  for (const node of theirs.nodes) bootPacemaker(theirs, node, 0);
  await until("all are online", () => allOnline(theirs), 300_000);
  const first = theirs.nodes[0] as LabNode;
  await within(first, "crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", "false");
  const text = `<resources>${SERVICES.map(primitive).join("")}</resources>`;
  const replace = ["cibadmin", "--replace", "-o", "resources", "--xml-text", text];
  await until("resources taken", async () => (await within(first, ...replace)).code === 0, 60_000);
  const started = async () => {
    const { stdout } = await within(first, "crm_mon", "-1", "--output-as=xml");
    return stdout.split('role="Started"').length - 1 === SERVICES.length;
  };
  await until("pacemaker runs all", started, 300_000);
}

function primitive(id: string): string {
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="${id}-m" name="monitor" interval="10s" timeout="20s"/></operations></primitive>`;
}

/**
 * corosync (exec/totemsrp.c) writes "A processor failed, forming new configuration", pacemaker's
 * controller "Result of stop operation for …" for each stop that it has carried out.
 */
async function pacemakerCounts(): Promise<number[]> {
  const count = async (text: string, file: string): Promise<number> => {
    const each = await Promise.all(
      theirs.nodes.map((node) => within(node, "grep", "-c", text, file)),
    );
    return each.reduce((sum, { stdout }) => sum + Number(stdout), 0);
  };
  return [
    await count("processor failed", "/var/log/corosync/corosync.log"),
    await count("Result of stop operation for r", "/var/log/pacemaker/pacemaker.log"),
  ];
}
