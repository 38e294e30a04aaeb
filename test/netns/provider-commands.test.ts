import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { change, exampleLab, exampleText, PATIENCE } from "../support/example-cluster.ts";
import { formed } from "../support/formed-cluster.ts";
import { apart, setCuts } from "../support/lab-switch.ts";
import { BRIDGE_FILTER, lacks, NAMESPACES } from "../support/prerequisites.ts";

const PROVIDER = join(import.meta.dirname, "../support/file-provider.sh");

/** Both nodes continue in a split. The monitor's interval is too long to explain any repair. */
const DEFINITION = `${exampleText("provider-route.yaml")}properties: { no-quorum-policy: ignore }\n`
  .replace(/, node3: .*/, " }")
  .replaceAll("/usr/local/sbin/provider-api", `${PROVIDER} LABDIR`)
  .replace("failback: never", "prefer: [node1]")
  .replace("    params:\n", "    operations: { monitor: { interval: 1h } }\n$&");

test.skipIf(lacks(NAMESPACES, BRIDGE_FILTER))(
  "a provider's route is repaired after a split, and a move waits while the provider refuses",
  { timeout: 240_000 },
  async () => {
    const { lab, node1, node2 } = exampleLab(DEFINITION, { nodes: ["node1", "node2"] });
    const path = (name: string) => join(lab.directory, name);
    const read = (name: string) => readFileSync(path(name), "utf8").trim();
    writeFileSync(path("provider.token"), "made-up-token\n");
    writeFileSync(path("holder"), "");
    for (const node of lab.nodes) node.start();
    const settlesOnNode1 = async () => {
      await formed(lab.nodes);
      const state = async () => {
        const report = await node1.report();
        const places = report?.resources.flatMap(({ nodes }) => nodes);
        return [report?.quorum.quorate, report?.transition.state, places, read("holder")];
      };
      await expect.poll(state, PATIENCE).toEqual([true, "idle", ["node1", "node1"], "server-a"]);
    };
    await settlesOnNode1();

    setCuts(lab, apart([[node1], [node2]]));
    await expect.poll(() => read("holder"), PATIENCE).toBe("server-b");
    setCuts(lab, []);
    await settlesOnNode1();

    writeFileSync(path("refuse"), "");
    const moved = change(node1, "resource migrate public node2 --force").then(() => read("holder"));
    await expect.poll(() => read("calls"), PATIENCE).toMatch(/refused assign.*refused assign/s);
    rmSync(path("refuse"));
    expect(await moved).toBe("server-b");
  },
);
