import { mkdirSync, readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { definition, NAMES, ONE_DUMMY, settled } from "../support/patient-lab.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

let lab: Lab | undefined;

afterEach(() => lab?.close());

async function warns(node: LabNode, code: string): Promise<void> {
  await until(`${node.name} reports ${code}`, async () =>
    (await node.report())?.warnings.some((each) => each.code === code),
  );
}

test.skipIf(lacks(NAMESPACES))(
  "changes survive an outdated cluster.yaml and two damaged state files",
  { timeout: 120_000 },
  async () => {
    lab = new Lab({ nodes: NAMES, definition: definition(ONE_DUMMY) });
    const [intact, ...damaged] = lab.nodes as [LabNode, LabNode, LabNode];
    const [outdated] = damaged;
    // With its temporary name taken, the file cannot be replaced.
    mkdirSync(`${outdated.configFile}.new`);
    for (const node of lab.nodes) node.start();
    await settled(lab.nodes);
    const text = `${readFileSync(intact.configFile, "utf8")}# changed\n`;
    await until("the change is committed", () =>
      intact.ask({ method: "config-apply", text, author: "ann" }),
    );
    await warns(outdated, "FILE_NOT_WRITTEN");
    await outdated.restart();
    await warns(outdated, "FILE_NOT_WRITTEN");
    const reload = await outdated.paceline("config", "apply", "--yes", outdated.configFile);
    expect(reload.stderr).toContain("would undo changes");

    const override = { id: "stop:work", kind: "stop", target: "work", author: "ann" } as const;
    await until("the stop is committed", () => intact.ask({ method: "override-set", override }));
    await until("all nodes have stored the stop", async () => {
      const positions = [intact, ...damaged].map(({ stateDir }) =>
        readFileSync(join(stateDir, "last-change"), "utf8"),
      );
      return new Set(positions).size === 1;
    });
    await Promise.all(lab.nodes.map((node) => node.crash()));
    for (const node of damaged) {
      truncateSync(join(node.stateDir, "state"));
      node.start();
    }
    await until(
      "the damaged nodes have met",
      async () => (await outdated.report())?.quorum.quorate,
    );
    await expect
      .poll(async () => (await outdated.paceline("status")).stdout)
      .toContain("paceline node recover");
    intact.start();
    await until("the stop is back", async () => (await outdated.report())?.overrides.length === 1);
    expect(await intact.ask({ method: "config-show" })).toMatchObject({ version: 2, text });
  },
);
