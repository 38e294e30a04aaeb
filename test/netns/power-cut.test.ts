import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn, run, until } from "../../src/tools/lab/lab-commands.ts";
import { endAllIn, endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Only some cuts fall on the start of a process. */
const ROUNDS = 20;

const STARTS_SERVICES = "for i in $(seq 3000); do sleep 600 & sleep 0.001; done; wait";

describe.skipIf(lacks(NAMESPACES))("the lab's power cut", () => {
  test.each([
    ["by a test", async (namespace: string) => endAllIn(namespace)],
    ["by a controller", (namespace: string) => run("sh", ["-c", endAllInCommand(namespace)])],
  ])("%s leaves no process of a node that is just starting some", async (_, cut) => {
    const lab = new Lab({ nodes: ["node1"], definition: "" });
    onTestFinished(() => lab.close());
    const { namespace } = lab.node("node1");
    for (let round = 0; round < ROUNDS; round++) {
      const starter = lab.spawn(namespace, "sh", ["-c", `echo; ${STARTS_SERVICES}`]);
      await once(starter.stdout!, "data");
      await cut(namespace);
      const isEmpty = async () => pidsIn(namespace).length === 0;
      await expect(until("all have ended", isEmpty, 10_000)).resolves.toBe(true);
    }
  });

  test("clears the agents' state, so that a node does not boot with its resources running", async () => {
    const lab = new Lab({ nodes: ["node1"], definition: "" });
    onTestFinished(() => lab.close());
    const node = lab.node("node1");
    writeFileSync(join(node.agentRunDir, "paceline-dummy-web.state"), "");
    await node.crash();
    expect(readdirSync(node.agentRunDir)).toEqual([]);
  });
});
