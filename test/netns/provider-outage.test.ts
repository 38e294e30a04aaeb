import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import {
  change,
  exampleLab,
  PATIENCE,
  problemsOn,
  startAll,
  untilShown,
} from "../support/example-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const PROVIDER = `${join(import.meta.dirname, "../support/file-provider.sh")} LABDIR`;

const DEFINITION = `cluster: cloud
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: { addresses: [10.77.0.3], role: witness } }
messaging: { transport: unicast, advert-interval: 500ms, key-file: KEYFILE }
resources:
  ip: { agent: vip, params: { ip: 10.77.0.100/32, nic: eth0 } }
  web: { agent: dummy }
  floating:
    agent: provider-address
    params:
      kind: command
      address: 10.77.0.100
      assign: ${PROVIDER} assign "$ADDRESS" "$TARGET" || exit 127   # not retried
      holder: ${PROVIDER} show "$ADDRESS"
    operations: { monitor: { interval: 2s, role: Stopped } }
  public: { group: [ip, web, floating], prefer: [node1] }
`;

test.skipIf(lacks(NAMESPACES))(
  "while the provider is down, a group stays on the last holder until another node asks for the address",
  { timeout: 240_000 },
  async () => {
    const { lab, node1 } = exampleLab(DEFINITION);
    const path = (name: string): string => join(lab.directory, name);
    const run = (command: string) => node1.paceline(...command.split(" "));
    const places = async () => (await node1.report())?.resources.flatMap(({ nodes }) => nodes);
    writeFileSync(path("holder"), "");
    await startAll(lab);
    await change(node1, "resource ban public node1");
    writeFileSync(path("refuse"), "");
    const attributes = async () => (await node1.report())?.nodes[0]?.attributes;
    await expect.poll(attributes, PATIENCE).toHaveProperty("paceline-unready-floating");

    const expectRefusal = async (command: string): Promise<void> => {
      const { code, stderr } = await run(command);
      expect(stderr, command).toMatch(/would move to node1, .* 429 .*resource cleanup floating/s);
      expect(code).toBe(1);
    };
    await expectRefusal("resource migrate public node1");
    expect((await node1.report())?.overrides).toMatchObject([{ kind: "ban" }]);
    await change(node1, "resource clear public");
    for (const command of [
      "resource ban web",
      "node standby node2",
      "node drain node2",
      "drill public --yes",
    ])
      await expectRefusal(command);

    for (const command of ["resource restart public", "resource fail web"]) {
      await change(node1, command);
      expect(await places(), command).toEqual(["node2", "node2", "node2"]);
      expect(await problemsOn(node1)).toMatch(/floating on node2: .* the provider cannot be asked/);
    }
    expect(readFileSync(path("calls"), "utf8")).not.toContain("refused assign");

    expect((await run("resource migrate public node1 --force")).code).toBe(0);
    const failures = async () => JSON.stringify((await node1.report())?.failures);
    await expect.poll(failures, PATIENCE).toContain("could not point 10.77.0.100 to node1");
    await expect.poll(failures, PATIENCE).toContain("could not point 10.77.0.100 to node2");

    rmSync(path("refuse"));
    await run("resource clear public");
    await run("resource cleanup");
    await expect.poll(places, PATIENCE).toEqual(["node1", "node1", "node1"]);
    await untilShown(node1, /^$/);
    expect(readFileSync(path("holder"), "utf8")).toBe("node1\n");
  },
);
