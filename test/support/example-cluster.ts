import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab, type LabOptions } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

/** A file of etc/examples, with the addresses and interfaces of a lab. LABDIR replaces /etc/paceline. */
export function exampleText(name: string): string {
  return readFileSync(join(ROOT, "etc/examples", name), "utf8")
    .replaceAll("10.0.0.", "10.77.0.")
    .replaceAll("/etc/paceline", "LABDIR")
    .replace(/nic: en\w+/g, "nic: eth0")
    .replace(
      /^messaging: .*/m,
      "messaging: { transport: unicast, key-file: KEYFILE, advert-interval: 500ms }",
    );
}

/** A lab that lasts for one test. It has no uplink, and its agents get an empty home directory. */
export function exampleLab(definition: string, options: Partial<LabOptions> = {}) {
  const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition, ...options });
  vi.stubEnv("HOME", lab.directory);
  onTestFinished(() => {
    lab.close();
    vi.unstubAllEnvs();
  });
  for (const { configFile } of lab.nodes)
    writeFileSync(configFile, readFileSync(configFile, "utf8").replaceAll("LABDIR", lab.directory));
  return { lab, node1: lab.node("node1"), node2: lab.node("node2") };
}

export const PATIENCE = { timeout: 120_000, interval: 200 };

/** The problems and warnings that `paceline status` shows, one per line. */
export async function problemsOn(node: LabNode): Promise<string> {
  const report = await node.report();
  if (report === undefined) return "no status";
  const idle = report.transition.state === "idle" ? [] : ["not settled"];
  return [...idle, ...findProblems(report).map(({ text }) => text)].join("\n");
}

export async function untilShown(node: LabNode, text: string | RegExp): Promise<void> {
  await expect.poll(() => problemsOn(node), PATIENCE).toMatch(text);
}

/** Starts all daemons, and waits until every resource runs and status shows no problem. */
export async function startAll(lab: Lab): Promise<void> {
  for (const node of lab.nodes) node.start();
  const first = lab.nodes[0]!;
  const runsAll = async () =>
    (await first.report())?.resources.every(({ nodes }) => nodes.length > 0);
  await until("all resources run", runsAll, PATIENCE.timeout);
  await untilShown(first, /^$/);
}

/** Runs a command of the CLI with `--wait`, and expects it to succeed. */
export async function change(node: LabNode, command: string): Promise<void> {
  const { code, stdout, stderr } = await node.paceline(...command.split(" "), "--wait", "5min");
  expect(code, stdout + stderr).toBe(0);
}
