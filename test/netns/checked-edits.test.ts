import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { connectControl } from "../../src/io/control/control-client.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { CONTROL_SOCKET, READ_SOCKET } from "../../src/wire/control-frame.ts";
import { paceline } from "../cli/fake-daemon.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const IPADDR2 = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2";

const DEFINITION = `cluster: checked
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources:
  ip: { agent: ocf:heartbeat:IPaddr2, params: { ip: 10.77.0.100 } }
  app: { agent: dummy, params: { password: s3cret-word } }
  site: { group: [ip, app] }
`;

describe.skipIf(lacks(NAMESPACES, IPADDR2))("checks before a commit", { timeout: 120_000 }, () => {
  let lab: Lab;
  const run = (line: string) => paceline(lab.node("node1").runDir, line);

  beforeAll(async () => {
    lab = new Lab({ nodes: ["node1", "node2"], definition: DEFINITION });
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    expect((await run("wait")).exit).toBe(0);
  }, 120_000);
  afterAll(() => lab.close());

  test("refuse certain outages, and leave no trace in the running resource", async () => {
    const runs = async () => JSON.parse((await run("explain ip --json")).out).runs;
    const before = await runs();
    expect(before.length).toBeGreaterThan(0);
    for (const [line, reason] of [
      ["update ip ip=", "requires the parameter ip"],
      ["update ip nic=eht0", "ip on node1, node2: there is no interface eht0"],
      ["create x ocf:heartbeat:IPadr2 --group site --before app", "no node could start x"],
    ] as const) {
      const { exit, err } = await run(`resource ${line}`);
      expect(exit, err).toBe(5);
      expect(err).toContain(reason);
    }
    expect(await runs()).toEqual(before);
    expect(await lab.node("node2").report()).toMatchObject({
      definition: { version: 1 },
      failures: [],
    });
  });

  test("refuse a required check that no node can execute, and warn if one node cannot", async () => {
    const apply = async (command: string) => {
      const text = (await run("config show")).out.replace("[ip, app]", "[ip, app], requires: up");
      const file = join(lab.directory, "edited.yaml");
      writeFileSync(file, `${text}checks: { up: { command: '${command}' } }\n`);
      return await run(`config apply ${file} --dry-run`);
    };
    expect(await apply("/usr/bin/ture")).toMatchObject({
      exit: 5,
      err: expect.stringContaining(
        "stop ip, app permanently, because no eligible node could execute the check up",
      ),
    });
    expect(await apply("test $PACELINE_NODE = node1 || ture")).toMatchObject({
      exit: 0,
      err: expect.stringContaining("check up on node2: the check cannot be executed"),
    });
  });

  test("report what each node finds", async () => {
    const { out } = await run("resource update ip nicc=eth0 --dry-run --json");
    const problems = [{ code: "UNKNOWN_PARAM", hint: "did you mean nic?" }];
    expect(JSON.parse(out).checks).toMatchObject(
      ["node1", "node2"].map((node) => ({ node, validation: "passed", problems })),
    );
  });

  test("refuse a rollback to a version that cannot run", async () => {
    for (const line of ["stop site", "update ip nic=eht0", "update ip nic=", "start site"]) {
      expect(await run(`resource ${line} --wait`), line).toMatchObject({ exit: 0 });
    }
    expect(JSON.parse((await run("config rollback 2 --json")).out).error).toMatchObject({
      code: "CERTAIN_OUTAGE",
      details: { broken: ["ip"] },
    });
  });

  test("are denied to the read group", async () => {
    const runDir = join(lab.directory, "reader");
    mkdirSync(runDir);
    symlinkSync(join(lab.node("node1").runDir, READ_SOCKET), join(runDir, CONTROL_SOCKET));
    expect((await paceline(runDir, "resource update app fake=1 --dry-run")).exit).toBe(3);
    const client = await connectControl({ runDir });
    const reply = client.request({ method: "check-resources", node: "node2", setups: [] });
    await expect(reply.finally(() => client.close())).rejects.toMatchObject({
      code: "PERMISSION_DENIED",
    });
  });
});
