import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: told
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources: { a: { agent: dummy } }
alerts:
  tell:
    command: 'echo "$CRM_alert_kind \${CRM_alert_attribute_name:-$CRM_alert_node}" >>/run/resource-agents/told'
    select: [fencing, attributes]
`;

describe.skipIf(lacks(NAMESPACES))("alerts of fencing", { timeout: 120_000 }, () => {
  let lab: Lab;
  afterEach(() => lab.close());

  function toldBy(node: LabNode): string[] {
    const file = join(node.agentRunDir, "told");
    return existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  }

  test("a daemon that restarts does not report an earlier fencing or attribute again", async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    const node = lab.node("node1");
    for (const each of lab.nodes) each.start();
    await formed(lab.nodes);
    await lab.node("node3").crash();
    await formed(lab.nodes.slice(0, 2));
    const confirmed = await node.paceline("fence", "confirm", "node3", "--yes");
    expect(confirmed.code, confirmed.stderr).toBe(0);
    await until("the fencing is told", async () => toldBy(node).includes("fencing node3"));
    const rack = { action: "set", scope: "permanent", name: "rack", value: "a" } as const;
    await node.ask({ method: "attribute", ...rack });
    await until("the rack is told", async () => toldBy(node).includes("attribute rack"));
    await node.restart();
    await formed(lab.nodes.slice(0, 2));
    // Alerts run in order: once this one has, so have all before it.
    const mark = { action: "set", scope: "transient", name: "mark", value: "1" } as const;
    await node.ask({ method: "attribute", ...mark });
    await until("the mark is told", async () => toldBy(node).includes("attribute mark"));
    expect(toldBy(node)).toEqual(["fencing node3", "attribute rack", "attribute mark"]);
  });
});
