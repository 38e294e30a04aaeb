import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { JudgedStatus } from "../../src/health/problems.ts";
import type { AvailabilityReport } from "../../src/monitoring/availability.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { ip, until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { startPrometheus } from "../support/lab-prometheus.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: house
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
monitoring: { listen: 0.0.0.0:9770, open: true }
resources:
  vip: { agent: vip, params: { ip: 10.77.0.100/24 }, operations: { monitor: { interval: 1s } } }
  db: { agent: stateful, params: { score_unpromoted: "" } }
  db-set: { clone: db, meta: { promotable: true, notify: true } }
alerts:
  page: { command: 'echo "$CRM_alert_incident $CRM_alert_task:$CRM_alert_rc" >> KEYFILE.alerts', on: incidents }
`;

describe.skipIf(lacks(NAMESPACES, "prometheus"))(
  "status, the pager, the report and Prometheus",
  { timeout: 150_000 },
  () => {
    let lab: Lab;
    let prometheus: ReturnType<typeof startPrometheus>;

    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
      for (const node of lab.nodes) node.start();
      await formed(lab.nodes);
      prometheus = startPrometheus(lab);
      await until("the replicas run", async () =>
        (await status()).resources.every(({ role, pending }) => role !== "Stopped" && !pending),
      );
      await setScore("node1", "10");
      await until("status passes", async () => (await status()).healthy);
    }, 120_000);
    afterAll(() => lab.close());

    const anyNode = () => lab.nodes.find(({ isRunning }) => isRunning)!;
    const json = async (...args: string[]) =>
      JSON.parse((await anyNode().paceline(...args, "--json")).stdout);
    const status = (): Promise<JudgedStatus> => json("status");
    const primary = async () =>
      (await status()).resources.find(({ role }) => role === "Promoted")!.nodes[0]!;
    const setScore = (node: string, value: string) =>
      lab
        .node(node)
        .ask({ method: "attribute", action: "set", scope: "transient", name: "master-db", value });

    function pages(): string[][] {
      const file = join(lab.directory, "key.alerts");
      return existsSync(file)
        ? readFileSync(file, "utf8")
            .trimEnd()
            .split("\n")
            .map((line) => line.split(" "))
        : [];
    }

    async function downMs(id: string): Promise<number> {
      const { resources }: AvailabilityReport = await json("report");
      return resources.find(({ resource }) => resource === id)!.downMs;
    }

    /** Follows an outage from its fault, across the loss of the DC, to its repair. */
    async function expectOutage(
      code: string,
      resource: string,
      fail: () => unknown,
      repair: () => unknown,
    ): Promise<void> {
      const [earlier, downBefore, failedAt] = [pages().length, await downMs(resource), Date.now()];
      const turns = () =>
        pages()
          .slice(earlier)
          .map(([, turn]) => turn);
      const fires = async () => (await prometheus.firing())?.includes(`PacelineProblem ${code}`);
      await fail();
      await until("it pages", async () => turns().includes("stable:1"), 60_000);
      const pagedAt = Date.now();
      await until("Prometheus alerts", fires);
      for (const node of lab.nodes) if (!node.isRunning) node.start();
      await formed(lab.nodes);
      const dc = lab.node((await status()).dc!);
      const sent = turns().length;
      await dc.crash();
      await until("the next DC comes to rest", async () =>
        turns().slice(sent).includes("stable:1"),
      );
      await expect
        .poll(
          async () => {
            const { healthy, problems } = await status();
            return { healthy, ...problems[0] };
          },
          { timeout: 30_000 },
        )
        .toMatchObject({ healthy: false, code, impact: "outage" });
      await until("Prometheus still alerts", fires);
      expect(turns()).not.toContain("stable:0");
      const repairedAt = Date.now();
      await repair();
      const lastTurns = () => [...new Map(pages() as [string, string][]).values()];
      await until(
        "every incident is resolved",
        async () => lastTurns().every((turn) => turn === "stable:0"),
        60_000,
      );
      const resolvedAt = Date.now();
      await until("Prometheus is quiet", async () => (await fires()) === false);
      const counted = (await downMs(resource)) - downBefore;
      expect(counted).toBeGreaterThan(repairedAt - pagedAt);
      // An outage counts from the last heartbeat or monitor before the fault.
      expect(counted).toBeLessThan(resolvedAt - failedAt + 3_000);
      dc.start();
      await formed(lab.nodes);
      expect(await anyNode().paceline("wait", "--check")).toMatchObject({ code: 0 });
    }

    test("the forecast names the missing successor, and planned moves page nobody", async () => {
      const gap = "the loss of node1 would stop db (no other instance could be promoted)";
      for (const command of [
        "status --check",
        "simulate --node-fail node1",
        "explain db --node-fail node1",
      ]) {
        const answer = await lab.node("node3").paceline(...command.split(" "));
        expect(answer).toMatchObject({ code: 0, stdout: expect.stringContaining(gap) });
      }
      await setScore("node2", "5");
      expect((await anyNode().paceline("status")).stdout).toContain(
        "would survive the loss of any one node",
      );
      for (const verb of ["standby", "online"]) {
        expect(await anyNode().paceline("node", verb, "node1", "--wait")).toMatchObject({
          code: 0,
        });
      }
      expect([await primary(), await downMs("db"), await downMs("vip"), pages()]).toEqual([
        "node2",
        0,
        0,
        [],
      ]);
    });

    test("a problem of one host shows on every node", async () => {
      appendFileSync(join(lab.node("node3").directory, "cluster.yaml"), "# edited\n");
      await until("node1 reports it", async () =>
        (await status()).problems.some(
          ({ code, node }) => code === "LOCAL_FILE_DIFFERS" && node === "node3",
        ),
      );
    });

    const promote = () => setScore(anyNode().name, "10");

    test("the primary's node is lost, and no replica can be promoted", async () => {
      await expectOutage(
        "NO_PRIMARY",
        "db",
        async () => lab.node(await primary()).crash(),
        promote,
      );
    });

    test("the primary loses its promotion score", async () => {
      await expectOutage("NO_PRIMARY", "db", async () => setScore(await primary(), "-1"), promote);
    });

    test("another host keeps answering for the address", async () => {
      for (const { name } of lab.nodes) await setScore(name, "10");
      // The address is on the DC, so it moves during the conflict.
      await anyNode().paceline("resource", "migrate", "vip", (await status()).dc!, "--wait");
      const other = (verb: string) => () =>
        ip("-n", lab.clientNamespace, "addr", verb, "10.77.0.100/32", "dev", "eth0");
      await expectOutage("ADDRESS_CONFLICT", "vip", other("add"), other("del"));
    });
  },
);
