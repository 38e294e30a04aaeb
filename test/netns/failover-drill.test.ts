import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { DrillLegs } from "../../src/cli/drill/drill-run.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const VIP = "10.77.0.100";
const PAGE = `http://${VIP}:8080/`;

/** Stickiness keeps what has moved where it is, unless the drill brings it back. */
const DEFINITION = `cluster: drilled
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false }
defaults: { resource: { resource-stickiness: 100 } }
resources:
  vip: { agent: vip, params: { ip: ${VIP}/24, nic: eth0 } }
  work: { agent: dummy }
  site: { group: [vip, work] }
  slow: { agent: dummy, params: { delay: 1 } }
  fixed: { agent: dummy }
  db: { agent: stateful }
  db-set: { clone: db, meta: { promotable: true } }
constraints:
  location:
    - { resource: fixed, node: node1, score: -INFINITY }
    - { resource: fixed, node: node2, score: -INFINITY }
`;

/** It answers by every address that its node has. */
const SERVER = `require("http").createServer((_, answer) => answer.end()).listen(8080)`;

describe.skipIf(lacks(NAMESPACES))(
  "paceline drill, on three real daemons",
  { timeout: 120_000 },
  () => {
    let lab: Lab;
    let node: LabNode;

    beforeAll(async () => {
      lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
      for (const each of lab.nodes) {
        each.start();
        lab.spawn(each.namespace, process.execPath, ["-e", SERVER]);
      }
      node = lab.node("node1");
      await until("all runs", async () => {
        const report = await node.report();
        const { nodes = [], resources = [], transition } = report ?? {};
        const isFormed = nodes.length === 3 && nodes.every(({ state }) => state === "online");
        const isUp = resources.every((each) => each.nodes.length > 0);
        const isPromoted = resources.some(({ role }) => role === "Promoted");
        return isFormed && isUp && isPromoted && transition?.state === "idle";
      });
    }, 120_000);
    afterAll(() => lab.close());

    async function seen(): Promise<StatusReport> {
      return await until("the daemon answers", () => node.report());
    }

    /** Who runs what; of the clone only where it is promoted. */
    function places({ resources }: StatusReport): Record<string, string> {
      const shown = resources.filter(({ clone, role }) => clone === null || role === "Promoted");
      return Object.fromEntries(shown.map((row) => [row.resource, row.nodes.join()]));
    }

    test("a group moves away and back, and a client's outage is measured both times", async () => {
      const before = places(await seen());
      const probes = ["--probe", PAGE, "--probe", `tcp:${VIP}:8080`];
      const { code, stdout, stderr } = await node.paceline(
        ...["drill", "vip", "--yes", "--json", ...probes],
      );
      expect(code, stderr).toBe(0);
      const result = JSON.parse(stdout) as DrillLegs & { readonly name: string };
      expect(result.name).toBe("site");
      for (const leg of [result.away, result.back]) {
        expect(leg.probes.map(({ probe }) => probe)).toEqual([PAGE, `tcp:${VIP}:8080`]);
        for (const { longestGapMs } of leg.probes) {
          expect(longestGapMs).toBeGreaterThan(0);
        }
        const moved = leg.operations.filter(({ resource }) => resource === "vip");
        expect(moved.map(({ node: where }) => where)).toHaveLength(2);
        expect(new Set(moved.map(({ node: where }) => where)).size).toBe(2);
      }
      const after = await seen();
      expect(places(after)).toEqual(before);
      expect(after.overrides).toEqual([]);
      const history = await node.paceline("history");
      expect(history.stdout).toContain(`drill of vip passed: ${PAGE}: `);
      const drilled = after.resources.filter(({ lastDrill }) => lastDrill?.outcome === "passed");
      expect(drilled.map(({ resource }) => resource)).toEqual(["vip", "work"]);
    });

    test("cut off, a node loses what it runs to others, and gets it back when it is heard again", async () => {
      const before = places(await seen());
      const victim = before["vip"] ?? "";
      const other = lab.nodes.find(({ name }) => name !== victim && name !== "node3") as LabNode;
      const args = ["drill", "vip", "--hard", "--yes", "--json", "--probe", PAGE];
      const { code, stdout, stderr } = await other.paceline(...args);
      expect(code, stderr).toBe(0);
      const { away } = JSON.parse(stdout) as DrillLegs;
      expect(away.phases?.map(({ phase }) => phase)).toContain("detection");
      expect(away.probes[0]?.longestGapMs).toBeGreaterThan(100);
      const after = await seen();
      expect(places(after)).toEqual(before);
      expect(after.overrides).toEqual([]);
      expect(after.nodes.every(({ state }) => state === "online")).toBe(true);
      const log = lab
        .node(victim)
        .logEntries()
        .map(({ event }) => event);
      expect(log).toContain("cut-off");
      // As with a cable that is out: else the others would wait for it longer.
      expect(other.logEntries().map(({ event }) => event)).not.toContain("host-answers");
      // A coordinator that is cut off itself tells the others once it is back.
      await until("the history tells of it", async () => {
        const { stdout } = await other.paceline("history");
        return /drill: \S+ cut node\d off from the other nodes for/.test(stdout);
      });
      const onItself = await lab.node(victim).paceline("drill", "vip", "--hard", "--yes");
      expect(onItself.stderr).toContain("run the drill on another node");
    });

    test("one with a schedule begins by itself, once, and its result is in the timeline", async () => {
      const before = places(await seen());
      const file = join(lab.directory, "scheduled.yaml");
      const inForce = await node.paceline("config", "show");
      const drill = `{ target: slow, schedule: date gt 2020-01-01, probes: ["tcp:${VIP}:8080"] }`;
      writeFileSync(file, `${inForce.stdout}drills: { always: ${drill} }\n`);
      const { code, stderr } = await node.paceline("config", "apply", file, "--yes");
      expect(code, stderr).toBe(0);
      const results = async (): Promise<string[]> => {
        const timeline = (await node.ask({ method: "timeline", limit: 500 })) ?? [];
        return timeline.flatMap((entry) => (entry.drill ? [entry.message] : []));
      };
      const isTold = async () => (await results()).some((each) => each.includes("drill of always"));
      await until("it is over", isTold, 60_000);
      const told = (await results()).filter((each) => each.includes("always"));
      expect(told).toEqual([expect.stringMatching(/^drill of always passed: .* \(schedule\)$/)]);
      expect(places(await seen())).toEqual(before);
      const log = lab.nodes.flatMap((each) => each.logEntries());
      expect(
        log.filter(({ event, message }) => event === "drill" && /begins/.test(message)),
      ).toHaveLength(1);
    });

    test("a node is emptied, and gets back what it ran, promoted instances too", async () => {
      const before = places(await seen());
      for (const place of ["node1", "node2"]) {
        const { code, stdout, stderr } = await node.paceline("drill", place, "--yes");
        expect(code, stderr).toBe(0);
        expect(stdout).toMatch(new RegExp(`^away from ${place}: settled after .*$`, "m"));
        expect(stdout).toMatch(/^everything is where it was$/m);
        const after = await seen();
        expect(places(after)).toEqual(before);
        expect(after.overrides).toEqual([]);
      }
    });

    test("what no other node may run is left alone", async () => {
      for (const name of ["fixed", "node3"]) {
        const { code, stderr } = await node.paceline("drill", name, "--yes");
        expect(code).toBe(1);
        expect(stderr).toContain("no node can take over fixed: nothing was done");
      }
      expect((await seen()).overrides).toEqual([]);
    });

    test("a service that does not answer before the drill ends it before it begins", async () => {
      const probe = `tcp:${VIP}:8081`;
      const { code, stderr } = await node.paceline("drill", "site", "--yes", "--probe", probe);
      expect(code).toBe(1);
      expect(stderr).toContain(`no answer from ${probe}`);
      expect((await seen()).overrides).toEqual([]);
    });

    test("Ctrl-C in the middle: everything is put back first", async () => {
      const before = places(await seen());
      const program = [join(ROOT, "dist/cli/main.js"), "--run-dir", node.runDir];
      const args = [...program, "drill", "slow", "--yes"];
      const drill = lab.spawn(node.namespace, process.execPath, args);
      const ended = new Promise((done) => drill.once("exit", done));
      await until("it has begun", async () => (await seen()).overrides.length > 0);
      drill.kill("SIGINT");
      expect(await ended).toBe(130);
      const after = await seen();
      expect(after.overrides).toEqual([]);
      expect(places(after)).toEqual(before);
    });
  },
);
