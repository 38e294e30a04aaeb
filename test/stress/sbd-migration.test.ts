import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { sbdCib, sbdPrimitive } from "../interop/sbd-cib.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const BEFORE = `cluster: field
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
resources: { data: { agent: dummy } }
fencing: { devices: { pill: { agent: fence_sbd, params: { devices: KEYFILE.disk } } } }
`;

async function says(node: LabNode, command: string, pattern: RegExp): Promise<void> {
  const output = async () => (await node.paceline(...command.split(" "))).stdout;
  await expect.poll(output, { timeout: 60_000 }).toMatch(pattern);
}

/** Imports the file that is named after its format, and applies the result. */
async function applyImport(lab: Lab, format: string): Promise<void> {
  const one = lab.node("node1");
  const file = (name: string) => join(lab.directory, name);
  const addresses = lab.nodes.flatMap(({ name, index }) => [
    "--address",
    `${name}=10.77.0.${index}`,
  ]);
  const { stdout } = await one.paceline(
    "import",
    format,
    file(format),
    "--cluster",
    "field",
    ...addresses,
  );
  writeFileSync(
    file("new.yaml"),
    `${stdout}messaging: { key-file: ${file("key")}, advert-interval: 500ms }\n`,
  );
  const applied = await one.paceline("config", "apply", file("new.yaml"), "--yes");
  expect(applied.code, applied.stderr).toBe(0);
}

test.skipIf(lacks(NAMESPACES))(
  "fence_sbd decides no split, and its imported replacement does",
  { timeout: 300_000 },
  async () => {
    const daemonArgs = ["--watchdog", "software-reboot", "--sysrq", "NODEDIR/sysrq"];
    const lab = new Lab({ nodes: ["node1", "node2"], definition: BEFORE, daemonArgs });
    onTestFinished(() => lab.close());
    const [one, two] = lab.nodes as [LabNode, LabNode];
    const file = (name: string) => join(lab.directory, name);
    const [disk, header] = [file("key.disk"), "SBD_SBD_\x02"];
    writeFileSync(disk, header);
    for (const node of lab.nodes) node.start();
    await says(one, "status", /1 of 1 resource[\s\S]*pill is unsafe/);
    expect((await one.paceline("fence", "test", "node2")).code).toBe(1);
    lab.setCable(two, false);
    for (const node of lab.nodes)
      await says(node, "status", /fencing of node. failed.*\n +- .*sbd daemon/);
    lab.setCable(two, true);
    await says(one, "status", /node1 +online[\s\S]*node2 +online/);

    writeFileSync(
      file("crm"),
      `primitive pill stonith:fence_sbd params devices=${disk}\nprimitive data ocf:paceline:dummy\n`,
    );
    await applyImport(lab, "crm");
    await says(one, "status", /has an SBD header/);
    expect(readFileSync(disk, "utf8")).toBe(header);
    expect((await one.paceline("fence", "wipe-sbd", disk, "--yes")).code).toBe(0);
    await says(one, "fence status", /relied on for: node1, node2/);
    await says(one, "status", /all is well/);

    lab.setCable(two, false);
    const winner = await until(
      "one side has fenced the other, and runs the resource",
      async () => {
        const reports = await Promise.all(lab.nodes.map((node) => node.report()));
        return reports.find(
          (report) =>
            report?.fencing.history[0]?.device === "watchdog" &&
            report.resources[0]?.nodes.includes(report.node),
        );
      },
      90_000,
    );
    const loser = winner.node === one.name ? two : one;
    const wasReset = existsSync(join(loser.directory, "sysrq"));
    if (!wasReset) expect((await loser.report())?.resources[0]?.nodes).not.toContain(loser.name);
  },
);

test.skipIf(lacks(NAMESPACES)).each(["software", "NODEDIR/missing/watchdog"])(
  "an imported CIB with --watchdog %s is reported, and fails over only after fence confirm",
  { timeout: 300_000 },
  async (watchdog) => {
    const daemonArgs = ["--watchdog", watchdog, "--sysrq", "NODEDIR/sysrq"];
    const lab = new Lab({ nodes: ["node1", "node2"], definition: BEFORE, daemonArgs });
    onTestFinished(() => lab.close());
    const [one, two] = lab.nodes as [LabNode, LabNode];
    const file = (name: string) => join(lab.directory, name);
    writeFileSync(file("key.disk"), "SBD_SBD_\x02");
    writeFileSync(file("cib"), sbdCib(sbdPrimitive(file("key.disk"))));
    for (const node of lab.nodes) node.start();
    await says(one, "status", /1 of 1 resource/);
    await applyImport(lab, "cib");
    expect((await one.paceline("fence", "wipe-sbd", file("key.disk"), "--yes")).code).toBe(0);
    await says(
      one,
      "status",
      /node1, node2 cannot be fenced.*cannot fail over[\s\S]*modprobe softdog/,
    );
    for (const node of lab.nodes) await says(node, "status", /1 of 1 resource[\s\S]*disk ok/);
    expect((await one.paceline("status", "--check")).code).toBe(1);

    const owner = await until("it runs", async () => (await one.report())?.resources[0]?.nodes[0]);
    const other = owner === one.name ? two : one;
    const hasMoved = async () => (await other.report())?.resources[0]?.nodes.includes(other.name);
    await lab.node(owner).crash();
    await says(other, "status", /fencing of node. failed[\s\S]*fence confirm/);
    expect(await hasMoved()).toBe(false);
    expect((await other.paceline("fence", "confirm", owner, "--yes")).code).toBe(0);
    await until("the resource has moved", hasMoved);
    expect((await other.paceline("status")).stdout).not.toContain("fencing of");
  },
);
