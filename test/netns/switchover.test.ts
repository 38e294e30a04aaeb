import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { Browser, findBrowser } from "../support/browser.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES, required } from "../support/prerequisites.ts";

const DEFINITION = `cluster: data
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
monitoring: { listen: 0.0.0.0:9770, open: true }
resources:
  server:
    agent: ocf:paceline:replica
    params: { wrapped: ${ROOT}/agents/stateful }
    operations: { monitor: [{ interval: 500ms, role: Unpromoted }, { interval: 5s, role: Promoted }] }
  db: { clone: server, meta: { promotable: true } }
`;

let lab: Lab;
afterEach(() => lab?.close());

const paceline = (line: string) => lab.node("node1").paceline(...line.split(" "));
const rows = async () => (await lab.node("node1").report())?.resources ?? [];

async function report(node: string, state: string, lagBytes: number): Promise<void> {
  const text = `state=${state} lag-bytes=${lagBytes}`;
  writeFileSync(join(lab.node(node).agentRunDir, "replication"), text);
  await until(`${node} reports ${text}`, async () =>
    (await rows()).some((row) => row.nodes[0] === node && row.replication?.lagBytes === lagBytes),
  );
}

/** Runs a command that must leave a healthy cluster without overrides, and returns the agent's actions. */
async function actionsOf(line: string): Promise<string[]> {
  const file = join(lab.directory, "actions");
  writeFileSync(file, "");
  expect(await paceline(line)).toMatchObject({ code: 0, stderr: "" });
  const { code, stdout } = await paceline("status --check --json");
  expect({ code, overrides: JSON.parse(stdout).overrides }).toEqual({ code: 0, overrides: [] });
  return readFileSync(file, "utf8").match(/node\d (start|promote|demote)/g) ?? [];
}

async function startWithPrimaryOnNode1(): Promise<void> {
  lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION, withAgents: true });
  copyFileSync(join(ROOT, "test/support/replica-agent.sh"), join(lab.agentDir, "replica"));
  for (const node of lab.nodes) node.start();
  await formed(lab.nodes);
  await until("both replicas follow the primary", async () => {
    const states = (await rows()).map(({ replication }) => replication?.state);
    return states.sort().join() === "following,following,primary";
  });
  await actionsOf("resource switchover db node1");
}

test.skipIf(lacks(NAMESPACES))(
  "a switchover, a rolling restart and a drill wait for the replicas and leave no override",
  async () => {
    await startWithPrimaryOnNode1();

    await report("node2", "disconnected", 900);
    expect((await paceline("status --check")).code).toBe(1);
    expect((await paceline("resource switchover db node2")).stderr).toContain(
      "node2 has no replica that is ready (disconnected, lag 900 B)",
    );
    expect((await paceline("resource restart db --rolling")).stderr).toContain(
      "nothing was restarted",
    );

    await report("node2", "following", 500);
    await report("node3", "following", 100);
    expect(await actionsOf("resource switchover server")).toEqual([
      "node1 demote",
      "node3 promote",
    ]);
    expect(await actionsOf("resource restart db --rolling")).toEqual([
      ...["node1 start", "node2 start"],
      ...["node3 demote", "node2 promote", "node3 start"],
    ]);
    expect((await actionsOf("drill db --yes")).at(-1)).toBe("node2 promote");
  },
  180_000,
);

test.skipIf(
  lacks(
    NAMESPACES,
    required("Chromium", () => findBrowser() !== undefined),
  ),
)(
  "the status page follows each replica's state and lag",
  async () => {
    await startWithPrimaryOnNode1();
    const browser = await Browser.open(findBrowser()!, lab.clientNamespace);
    const shows = (selector: string, text: string) =>
      until(`${selector} shows ${text}`, async () => (await browser.text(selector)).includes(text));
    try {
      await browser.call("Page.navigate", { url: "http://10.77.0.2:9770/" });
      await report("node3", "following sync=yes", 1_572_864);
      await shows("#resources", "following, synchronous, lag 1.5 MiB");
      await report("node2", "disconnected", 900);
      await shows("#resources", "disconnected, lag 900 B");
      await shows("main", "on node2 does not follow the primary");
      expect(await browser.text("[aria-label=node1]")).toContain("(promoted)");
      await browser.shots("replication");
    } finally {
      await browser.close();
    }
  },
  180_000,
);
