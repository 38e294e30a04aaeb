import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

describe.skipIf(lacks(NAMESPACES))("alerts with on: incidents", { timeout: 120_000 }, () => {
  let lab: Lab;
  const directory = mkdtempSync(join(tmpdir(), "paceline-incidents-"));
  const file = join(directory, "told");
  afterEach(() => {
    lab.close();
    rmSync(file, { force: true });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  function definitionOf(more: string): string {
    const words = "$CRM_alert_task:$CRM_alert_rc:$CRM_alert_incident";
    return `cluster: told
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
resources: { a: { agent: dummy }, b: { agent: dummy }, c: { agent: dummy } }
alerts: { tell: { command: 'echo "${words}" >>${file}', on: incidents } }
${more}
`;
  }

  function told(): string[] {
    return existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  }

  /** The nodes see the others online, and both resources run. */
  async function settled(nodes: readonly LabNode[]): Promise<string> {
    return await until(
      "the cluster settles",
      async () => {
        const reports = await Promise.all(nodes.map((node) => node.report()));
        const isWell = reports.every(
          (report) =>
            report?.transition.state === "idle" &&
            report.nodes.filter(({ state }) => state === "online").length === nodes.length &&
            report.resources.every(({ role }) => role === "Started"),
        );
        return isWell && (reports[0]?.dc ?? undefined);
      },
      60_000,
    );
  }

  test("whoever sees a node die, one message says so and one that it is over; even of the DC", async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: definitionOf("") });
    for (const node of lab.nodes) node.start();
    const dc = await settled(lab.nodes);
    expect(told()).toEqual([]);
    await lab.node(dc).crash();
    await settled(lab.nodes.filter(({ name }) => name !== dc));
    await until("the end is told", async () => told().some((line) => line.startsWith("stable")));
    const [begun = "", over = "", ...more] = told();
    const incident = begun.split("::")[1];
    expect(incident).toMatch(/^\d{4}-.*-node\d-\d+$/);
    expect([begun, over, ...more]).toEqual([`fault::${incident}`, `stable:0:${incident}`]);
  });

  test("what a node tells while it is cut off is over once it is back", async () => {
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: definitionOf("") });
    for (const node of lab.nodes) node.start();
    const dc = await settled(lab.nodes);
    lab.setCable(lab.node(dc), false);
    const lastOf = () => new Map(told().map((line) => [line.split(":").slice(2).join(":"), line]));
    await until("both sides have told", async () => {
      const codes = [...lastOf().values()].map((line) => line.slice(0, 9));
      return codes.includes("stable:0:") && codes.includes("stable:1:");
    });
    lab.setCable(lab.node(dc), true);
    await settled(lab.nodes);
    await until("all is over", async () =>
      [...lastOf().values()].every((line) => line.startsWith("stable:0:")),
    );
    // The others had the story of the whole cluster: in figures it counts once.
    const { stdout } = await lab.node(dc).paceline("report", "--json");
    const { incidents } = JSON.parse(stdout) as { incidents: { fault: string }[] };
    expect(incidents.map(({ fault }) => fault)).toEqual([`last heartbeat of ${dc}`]);
  });

  test("a service that loses its servers is an incident, until they are back", async () => {
    const check = "check: { interval: 300ms, timeout: 300ms, fall: 1, rise: 1 }";
    const services = `services: { web: { listen: "10.77.0.100:80", servers: { a: "10.77.0.250:8080" }, ${check} } }`;
    lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: definitionOf(services) });
    const serve = async () => {
      const program = `require("http").createServer((_, answer) => answer.end())
        .listen(8080, () => console.log("listens"))`;
      const child = lab.spawn(lab.clientNamespace, process.execPath, ["-e", program]);
      await once(child.stdout!, "data");
      return child;
    };
    const server = await serve();
    for (const node of lab.nodes) node.start();
    await settled(lab.nodes);
    expect(told()).toEqual([]);
    server.kill("SIGKILL");
    await until("it is told", async () => told().length >= 2);
    const incident = told()[0]?.split("::")[1];
    expect(told()).toEqual([`fault::${incident}`, `stable:1:${incident}`]);
    const { stdout } = await lab.nodes[0]!.paceline("history");
    expect(stdout).toContain("service web does not work: 0 of 1 servers work, and it needs 1");
    await serve();
    await until("its end is told", async () => told().length >= 3);
    expect(told().slice(2)).toEqual([`stable:0:${incident}`]);
  });
});
