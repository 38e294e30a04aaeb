import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const definition = (...resources: readonly string[]) => `cluster: truth
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources:
  work: { agent: dummy, meta: { harmless-twice: true } }
${resources.map((line) => `  ${line}\n`).join("")}`;

describe.skipIf(lacks(NAMESPACES))("what is not well is said, by status and by --wait", () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: definition() });
    for (const each of lab.nodes) each.start();
    node = lab.node("node1");
    await until("all is well", async () => (await told("wait", "5s", "--check")).code === 0);
  }, 120_000);
  afterAll(() => lab.close());

  const told = (...args: string[]) => node.paceline(...args);

  async function apply(...resources: string[]) {
    const file = join(node.directory, "next.yaml");
    const { stdout } = await told("config", "show");
    const key = /key-file: ([^,}\s]+)/.exec(stdout)?.[1] ?? "";
    writeFileSync(file, definition(...resources).replace("KEYFILE", key));
    return await told("config", "apply", file, "--yes", "--wait", "40s");
  }

  /** All is well: the command says so, and so does status. */
  async function expectWell(applied: { code: number; stderr: string }): Promise<void> {
    expect(applied).toMatchObject({ code: 0, stderr: "" });
    const shown = await told("status", "--check");
    expect(shown.stdout).toContain("all is well");
    expect(shown.code).toBe(0);
  }

  async function expectTold(text: RegExp, command: string): Promise<void> {
    const shown = await until(`status says ${text}`, async () => {
      const answer = await told("status", "--check");
      return text.test(answer.stdout) ? answer : undefined;
    });
    expect(shown.code).toBe(1);
    expect(shown.stdout).not.toContain("all is well");
    expect(shown.stdout).toContain(command);
  }

  test("every node reports the round trips of the links", async () => {
    for (const each of lab.nodes) {
      const links = await until(
        `${each.name} has measured its links`,
        async () => {
          const found = (await each.report())?.nodes.flatMap((row) => row.links) ?? [];
          const isMeasured =
            found.length > 1 && found.every(({ roundTripMs }) => roundTripMs !== null);
          return isMeasured ? found : undefined;
        },
        40_000,
      );
      expect(links[0]?.lossPercent).toBeTypeOf("number");
    }
  }, 120_000);

  test("a replica that was given up for good", async () => {
    const fail = '[ { rule: "#uname eq node2", score: 1, values: { fail: start } } ]';
    const { code, stderr } = await apply(
      `db: { agent: dummy, params: ${fail} }`,
      "dbs: { clone: db }",
    );
    expect(code).toBe(1);
    expect(stderr).toMatch(/db:\d failed to start, so it does not run.*\n +- start on node2: /);
    expect(stderr).toContain("paceline resource cleanup db");
    await expectTold(/✗ db:\d failed to start/, "paceline resource cleanup db");
    await expectWell(await apply());
  }, 120_000);

  test("a service that dies again and again, while it is up as well", async () => {
    const operations = "{ monitor: { interval: 1s } }";
    const { code } = await apply(
      `crash: { agent: dummy, params: { fail: "monitor:7" }, operations: ${operations} }`,
    );
    expect(code).not.toBe(0);
    await expectTold(/✗ crash keeps failing: \d+ times/, "paceline explain crash");
    await expectWell(await apply());
  }, 120_000);

  // On the interface of its agent the cluster would take it away by itself.
  test("an address that is up on a second node, where its agent does not look", async () => {
    await expectWell(await apply("vip: { agent: vip, params: { ip: 10.77.0.100/24, nic: eth0 } }"));
    const { resources } = (await node.report()) ?? { resources: [] };
    const holder = resources.find(({ id }) => id === "vip")?.nodes[0];
    const other = lab.nodes.find(({ name }) => name !== holder)!;
    // With a wider prefix there the kernel takes all of the network for its own, and the node hears no DC.
    const stray = "10.77.0.100/32";
    const change = (verb: string) =>
      execFileSync("ip", ["-n", other.namespace, "address", verb, stray, "dev", "lo"]);
    change("add");
    await expectTold(
      new RegExp(`✗ ${stray} of vip is up on ${other.name} as well as on ${holder}`),
      `on ${other.name}: ip address delete ${stray} dev lo`,
    );
    change("delete");
    await until("all is well", async () => (await told("status", "--check")).code === 0);
    await expectWell(await apply());
  }, 120_000);

  test("what was removed, and cannot be stopped", async () => {
    await expectWell(await apply("stays: { agent: dummy, params: { fail: stop } }"));
    const { code, stderr } = await apply();
    expect(code).toBe(1);
    expect(stderr).toContain("stays is no longer defined, and still active on");
    await expectTold(/✗ stays is no longer defined/, "paceline resource cleanup stays");
  }, 120_000);
});
