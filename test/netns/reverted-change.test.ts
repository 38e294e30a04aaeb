import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { paceline } from "../cli/fake-daemon.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: reverting
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources:
  ip: { agent: dummy, params: { fail: none } }
  app: { agent: dummy }
  web: { group: [ip, app] }
`;

test.skipIf(lacks(NAMESPACES))(
  "a change that breaks a group is rolled back",
  { timeout: 120_000 },
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    onTestFinished(() => lab.close());
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    const { runDir } = lab.node("node1");
    const run = (line: string) => paceline(runDir, line);
    expect((await run("wait --check")).exit).toBe(0);
    const restarted = await run("resource update ip fail=nothing --wait --json");
    expect(JSON.parse(restarted.out)).toMatchObject({ changes: [{}, {}], unplanned: [] });

    const good = (await run("config show")).out;
    const file = join(runDir, "edited.yaml");
    writeFileSync(file, good.replace("fail: nothing", "fail: start"));
    const { exit, out, err } = await run(`config apply ${file} --revert-on-failure`);
    expect(exit, out + err).toBe(8);
    expect(out).toMatch(/not in the plan:\n.*told to fail/);
    expect((await run("config show")).out).toBe(good);
    expect((await run("config history")).out).toMatch(
      /automatic rollback to version 2: .*told to fail/,
    );
    expect(await run("status --check")).toMatchObject({
      exit: 0,
      out: expect.stringContaining("definition 3 was rolled back"),
    });
  },
);
