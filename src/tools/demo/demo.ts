import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../core/error-text.ts";
import { shellWord } from "../../core/shell-word.ts";
import { ROOT } from "../build/checkout.ts";
import { Lab } from "../lab/lab.ts";
import { canMakeNamespaces, isInstalled, until } from "../lab/lab-commands.ts";
import type { LabNode } from "../lab/lab-node.ts";
import { reexecInUserNamespace } from "./user-namespace.ts";
import { type WebAnswer, WebClient } from "./web-watch.ts";

/**
 * Demonstrates a failover with three real daemons in network namespaces, a VIP, a web service and a
 * polling client. Everything is removed at the end, even after Ctrl-C.
 */
const VIP = "10.77.0.100";

function definition(): string {
  const server = join(ROOT, "dist/tools/demo/web-server.js");
  const command = `exec ${shellWord(process.execPath)} ${shellWord(server)} ${VIP} 80`;
  return `cluster: demo
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE }
properties: { fencing-enabled: false }
defaults:
  resource: { resource-stickiness: 100 }
resources:
  web-ip: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
  web-server:
    agent: service
    params: { command: ${JSON.stringify(command)} }
    meta: { harmless-twice: true }
  web: { group: [web-ip, web-server] }
`;
}

function say(text = ""): void {
  process.stdout.write(`${text}\n`);
}

function heading(text: string): void {
  say(`\n\u001b[1m== ${text}\u001b[0m`);
}

/** Why the demo cannot use network namespaces. */
function namespaceProblem(): string {
  const missing = ["ip", "mount", "unshare"].filter((program) => !isInstalled(program));
  if (missing.length === 0) return "This user cannot create network namespaces";
  return `${missing.join(" and ")} ${missing.length === 1 ? "is" : "are"} not installed`;
}

async function main(): Promise<void> {
  if (!canMakeNamespaces()) {
    const code = await reexecInUserNamespace();
    if (code !== undefined) process.exit(code);
    const { loopbackDemo } = await import("./loopback-demo.ts");
    say(
      `${namespaceProblem()}, so this demo runs three daemons on loopback with a dummy resource.`,
    );
    await loopbackDemo();
    return;
  }
  const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: definition() });
  try {
    await show(lab);
  } catch (error) {
    // Ctrl-C also kills running commands, whose failure may arrive before our own signal.
    await sleep(100);
    for (const node of lab.nodes) say(`\n-- end of the log of ${node.name}\n${node.logTail(30)}`);
    throw error;
  } finally {
    lab.close();
  }
}

async function show(lab: Lab): Promise<void> {
  heading("Three daemons start, each in its own network namespace");
  for (const node of lab.nodes) node.start();
  const client = new WebClient(lab, `http://${VIP}/`);
  await settled(lab, lab.nodes);
  const [first] = lab.nodes as [LabNode];
  await printed(first, "status");
  const owner = lab.node(await client.servedBy());
  say(`\nA client asks http://${VIP}/ every 10 ms: ${owner.name} answers.`);

  heading(`The cable of ${owner.name} is cut`);
  const others = lab.nodes.filter((node) => node !== owner) as [LabNode, LabNode];
  const cutAt = Date.now();
  const answers = client.answers.length;
  lab.setCable(owner, false);
  const answer = await client.nextChange(answers);
  say(`${answer.node} answers; the client saw an outage of ${answer.gapMs.toFixed(0)} ms.\n`);
  await settled(lab, others);
  const told = await incidentSince(others[0], cutAt);
  timeline(cutAt, [
    { at: cutAt, phase: "cut", message: `the cable of ${owner.name} is cut` },
    ...told,
    { at: answer.at, phase: "answer", message: firstAnswer(answer) },
  ]);
  say();
  await printed(others[0], "status");

  heading(`The cable of ${owner.name} is reconnected: it rejoins, and nothing moves back`);
  lab.setCable(owner, true);
  await settled(lab, lab.nodes);
  await printed(owner, "status");

  const serving = lab.node(await client.servedBy());
  heading(`Standby: ${serving.name} hands over for maintenance`);
  let changes = client.answers.length;
  await printed(serving, "node", "standby", serving.name, "--reason", "new memory", "--wait");
  say(`now ${(await client.nextChange(changes)).node} answers`);
  await printed(serving, "node", "online", serving.name, "--wait");

  const now = await client.servedBy();
  const target = lab.nodes.find((node) => node.name !== now && node !== serving) ?? serving;
  heading(`Migrate the group to ${target.name} by hand, then let the cluster decide again`);
  changes = client.answers.length;
  await printed(first, "resource", "migrate", "web", target.name, "--expires", "1h", "--wait");
  say(`now ${(await client.nextChange(changes)).node} answers`);
  await printed(first, "resource", "clear", "web", "--wait");
  await printed(first, "status");
  heading("Done: all daemons leave, all namespaces and files are removed");
  await Promise.all(lab.nodes.map((node) => node.stop()));
}

/** Waits until those nodes are online and nothing is left to do. */
async function settled(lab: Lab, nodes: readonly LabNode[]): Promise<void> {
  await until("the cluster settles", async () => {
    const report = await (nodes[0] as LabNode).status();
    const seen = (report?.["nodes"] ?? []) as { name: string; state: string }[];
    const transition = report?.["transition"] as { state: string } | undefined;
    const online = seen.filter((node) => node.state === "online").map((node) => node.name);
    const resources = (report?.["resources"] ?? []) as { role: string }[];
    const warnings = (report?.["warnings"] ?? []) as { code: string; node: string | null }[];
    // A restored link is trusted only after a short delay.
    const hasLinks = !warnings.some(
      ({ code, node }) => code === "INTERFACE_FAULT" && nodes.some(({ name }) => name === node),
    );
    return (
      hasLinks &&
      lab.nodes.length > 0 &&
      nodes.every((node) => online.includes(node.name)) &&
      transition?.state === "idle" &&
      resources.length > 0 &&
      resources.every((resource) => resource.role === "Started")
    );
  });
}

async function printed(node: LabNode, ...args: string[]): Promise<void> {
  say(`\u001b[2m[${node.name}]$ paceline ${args.join(" ")}\u001b[0m`);
  const { stdout, stderr, code } = await node.paceline(...args);
  process.stdout.write(stdout);
  process.stderr.write(stderr);
  if (code !== 0) say(`(exit code ${code})`);
}

interface Entry {
  readonly at: number;
  readonly phase: string;
  readonly message: string;
}

/** Reads the incident from the cluster's timeline. */
async function incidentSince(node: LabNode, cutAt: number): Promise<Entry[]> {
  const { stdout } = await node.paceline("history", "--json");
  const entries = JSON.parse(stdout) as Entry[];
  // The incident begins with the last heartbeat, which precedes the cut.
  const since = entries.filter(({ at }) => at >= cutAt - 1000);
  return since.filter(({ phase }) => phase !== "note" && phase !== "change");
}

/** Prints the events, with milliseconds since the cut. */
function timeline(cutAt: number, entries: readonly Entry[]): void {
  for (const { at, phase, message } of [...entries].sort((a, b) => a.at - b.at)) {
    const since = `${Math.round(at - cutAt)} ms`.padStart(10);
    say(`${since}  ${phase.padEnd(9)}  ${message}`);
  }
}

function firstAnswer({ node, gapMs }: WebAnswer): string {
  return `the client hears from ${node}, after an outage of ${gapMs.toFixed(0)} ms`;
}

try {
  await main();
} catch (error) {
  process.stderr.write(`The demo failed: ${errorText(error)}\n`);
  process.exit(1);
}
