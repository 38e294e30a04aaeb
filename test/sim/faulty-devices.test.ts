import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { findProblems } from "../../src/health/problems.ts";
import type { ControlRequest, FenceReport } from "../../src/model/reports/control.ts";
import { graceCluster, holderOf, isolate } from "./grace-cluster.ts";
import { outletsOf } from "./power-plant.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import {
  asked,
  dcOf,
  powerControllers,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const BMC = "bmc-node1";
type Action = Extract<ControlRequest, { method: "fence" }>["action"];

/** The resource runs on node1, and the simulator fails if it ever runs twice. */
function fencedCluster(nodes = 3) {
  const built = graceCluster({ nodes, fencing: "devices" });
  return { ...built, node1: built.cluster.hosts[0]! };
}

function fence(cluster: SimulatedCluster, action: Action): FenceReport | undefined {
  const reply = asked(cluster, { method: "fence", action, target: "node1", author: "jo" }, 90_000);
  return reply?.ok ? (reply.result as FenceReport) : undefined;
}

function problems(cluster: SimulatedCluster): string {
  return findProblems(statusOf(cluster))
    .map(({ text }) => text)
    .join("\n");
}

function calls(cluster: SimulatedCluster, action: string): number {
  return cluster.trace.lines().filter((line) => line.includes(`calls ${BMC}: ${action}`)).length;
}

function powerCycleDc(cluster: SimulatedCluster): void {
  const dc = dcOf(cluster);
  dc.powerOff();
  dc.powerOn(500);
  cluster.runFor(30_000);
}

describe("a device that reports a running node as off", () => {
  test("exit code 2 neither ends the grace period nor verifies a failed off", () => {
    const { cluster, acts, timeUntil } = fencedCluster();
    cluster.power.setMood(BMC, "exits-2");
    isolate(cluster, "node1");
    expect(timeUntil(/fence node1/)).toBeGreaterThan(4_000);
    cluster.runFor(30_000);
    expect(acts.filter((act) => act.startsWith("start"))).toEqual([]);
    expect(problems(cluster)).toMatch(/fencing of node1 failed.*\n- .*no such file/);
  });

  test("fails its test, and no later DC uses it until it reports on for the live node", () => {
    const { cluster, acts, timeUntil } = fencedCluster(5);
    cluster.power.setMood(BMC, "lies-off");
    expect(fence(cluster, "test")?.outcome).toBe("failed");
    cluster.runFor(500);
    isolate(cluster, "node1");
    powerCycleDc(cluster);
    expect(acts.filter((act) => /^start|fence node1/.test(act))).toEqual([]);
    expect(problems(cluster)).toContain(`${BMC} reported node1 as off while it was running`);
    cluster.power.setMood(BMC, "works");
    expect(fence(cluster, "test")?.outcome).toBe("failed");
    cluster.runFor(60_000);
    expect(calls(cluster, "off")).toBe(0);
    expect(holderOf(cluster)).toBeUndefined();
    cluster.network.healAll();
    cluster.runFor(30_000);
    expect(problems(cluster)).toBe("");
    isolate(cluster, "node1");
    expect(timeUntil(/fence node1/)).toBeLessThan(30_000);
  });

  test("is reported until the next DC would trust it too", () => {
    const { cluster } = fencedCluster();
    cluster.power.setMood(BMC, "lies-off");
    fence(cluster, "test");
    cluster.runFor(500);
    cluster.power.mendAll();
    for (const { disk } of cluster.hosts) disk.latencyMin = 500;
    expect(fence(cluster, "test")?.outcome).toBe("succeeded");
    expect(problems(cluster)).toContain("not trusted");
    cluster.runFor(5_000);
    expect(problems(cluster)).toBe("");
  });

  test("is not trusted for an on about a member that has just been cut off", () => {
    const { cluster } = fencedCluster();
    cluster.power.setMood(BMC, "lies-off");
    fence(cluster, "test");
    cluster.power.mendAll();
    isolate(cluster, "node1");
    expect(fence(cluster, "test")?.outcome).toBe("failed");
    cluster.runFor(30_000);
    expect(calls(cluster, "off")).toBe(0);
  });

  test.each([2, 3])("is trusted again after one of %i nodes has died and restarted", (nodes) => {
    const { cluster, node1 } = fencedCluster(nodes);
    cluster.power.setMood(BMC, "lies-off");
    fence(cluster, "test");
    cluster.runFor(500);
    node1.powerOff();
    cluster.power.mendAll();
    cluster.runFor(20_000);
    expect(holderOf(cluster)).toBeUndefined();
    cluster.hosts[1]!.request(
      { method: "fence", action: "confirm", target: "node1", author: "jo" },
      () => {},
    );
    cluster.runFor(10_000);
    expect(holderOf(cluster)).toBeDefined();
    expect(fence(cluster, "on")?.outcome).toBe("succeeded");
    cluster.runFor(30_000);
    expect(problems(cluster)).toBe("");
  });

  test("is trusted again after fence on, if it is a redundant outlet that a failed fencing left off", () => {
    const outlets = outletsOf("node1");
    const { cluster } = smallCluster(1, profileOf("fencing", 3), (names) => {
      const devices = outlets
        .map((name) => powerControllers(["node1"]).replace(BMC, name))
        .join("");
      const topology = `  topology: { node1: [[${outlets.join()}]] }\n`;
      return smallDefinition(names, {
        fencing: `  devices:\n${devices}${powerControllers(names.slice(1))}${topology}`,
      });
    });
    cluster.startAll();
    cluster.runFor(15_000);
    cluster.power.setMood(outlets[1], "fails");
    fence(cluster, "reboot");
    cluster.power.setMood(outlets[1], "works");
    cluster.runFor(15_000);
    expect(problems(cluster)).toContain(`${outlets[0]} reported node1 as off`);
    expect(fence(cluster, "on")?.outcome).toBe("succeeded");
    cluster.runFor(15_000);
    expect(problems(cluster)).toBe("");
  });

  test("does not give one of two nodes quorum", () => {
    const { cluster, acts } = fencedCluster(2);
    cluster.power.setMood(BMC, "lies-off");
    cluster.power.setMood("bmc-node2", "fails");
    fence(cluster, "test");
    cluster.runFor(500);
    isolate(cluster, "node1");
    cluster.runFor(40_000);
    expect(acts.filter((act) => /^start|fence node1/.test(act))).toEqual([]);
  });

  test("fails the fencing of a member that still answers", () => {
    const { cluster, acts } = fencedCluster();
    cluster.power.setMood(BMC, "lies-off");
    expect(fence(cluster, "reboot")?.detail).toContain("node1 still answers");
    expect(acts).toEqual(["fence node1"]);
    expect(problems(cluster)).toContain("not trusted");
  });

  test("is found out when a fenced node returns without having restarted", () => {
    const { cluster, timeUntil } = fencedCluster();
    asked(cluster, {
      method: "config-apply",
      text: cluster.hosts[0]!.definitionText!.replace("prefer: [node1]", "prefer: [node2]").replace(
        "targets:",
        "options: { check-interval: 0s }, $&",
      ),
      author: "jo",
    });
    cluster.runFor(8_000);
    cluster.power.setMood(BMC, "lies-off");
    isolate(cluster, "node1");
    timeUntil(/fence node1/);
    cluster.runFor(5_000);
    cluster.network.healAll();
    cluster.runFor(5_000);
    expect(problems(cluster)).toContain("not trusted");
  });

  test("is not suspected if the node has just died and is still a member", () => {
    const { cluster, node1, timeUntil } = fencedCluster();
    node1.powerOff();
    expect(fence(cluster, "test")?.outcome).toBe("succeeded");
    expect(timeUntil(/start r1/)).toBeLessThan(4_000);
  });
});

describe("routine checks", () => {
  function starting(options: string) {
    const { cluster } = smallCluster(1, profileOf("fencing", 3), (names) => {
      const devices = powerControllers(names).replaceAll("params:", `options: { ${options} }, $&`);
      return smallDefinition(names, { fencing: `  devices:\n${devices}` });
    });
    cluster.startAll();
    return cluster;
  }

  test.each([
    ["hangs", `the first check of ${BMC} has not finished`],
    ["fails", `${BMC} does not answer`],
    ["exits-2", "not trusted"],
  ] as const)("a device that %s is reported from the start until it is repaired", (mood, text) => {
    const cluster = starting("");
    cluster.power.setMood(BMC, mood);
    cluster.runFor(8_000);
    expect(problems(cluster)).toContain(text);
    cluster.power.mendAll();
    cluster.runFor(30_000);
    expect(problems(cluster)).toBe("");
  });

  test.each([
    ["20s", 3],
    ["0s", 0],
  ])("check-interval %s makes %i calls in a minute from each of two peers", (interval, count) => {
    const cluster = starting(`check-interval: ${interval}`);
    cluster.runFor(15_000);
    const before = calls(cluster, "status");
    cluster.runFor(60_000);
    expect(calls(cluster, "status") - before).toBe(2 * count);
    expect(problems(cluster)).toBe("");
  });

  test("a new definition has only the changed device asked again", () => {
    const cluster = starting("retries: 1");
    cluster.runFor(15_000);
    const before = statusOf(cluster).fencing.devices;
    const text = cluster.hosts[0]!.definitionText!.replace("retries: 1", "retries: 2");
    asked(cluster, { method: "config-apply", text, author: "jo" });
    cluster.runFor(3_000);
    const isNew = statusOf(cluster).fencing.devices.map(
      ({ lastCheck }, i) => lastCheck!.at > before[i]!.lastCheck!.at + 1_000,
    );
    expect(isNew).toEqual([true, false, false]);
  });
});

describe("a failed fencing is no longer reported", () => {
  test.each(["fails", "hangs"] as const)("after the node has rejoined (the device %s)", (mood) => {
    const { cluster } = fencedCluster();
    cluster.power.cutOff(mood === "hangs" ? dcOf(cluster).name : "nobody", BMC);
    cluster.power.setMood(BMC, "fails");
    isolate(cluster, "node1");
    cluster.runFor(mood === "hangs" ? 80_000 : 9_000);
    expect(problems(cluster)).toContain("fencing of node1 failed");
    cluster.network.healAll();
    cluster.runFor(90_000);
    expect(problems(cluster)).toMatch(
      /^fencing device bmc-node1 does not answer.*\nthe loss of node1 would stop ip, r1 .*fails its check\)$/,
    );
    cluster.power.mendAll();
    cluster.runFor(60_000);
    expect(problems(cluster)).toBe("");
  });

  describe.each(["fails", "hangs"] as const)(
    "for a node that never returns (the device %s)",
    (mood) => {
      function lost(nodes: number): SimulatedCluster {
        const { cluster, node1 } = fencedCluster(nodes);
        cluster.power.setMood(BMC, mood);
        node1.powerOff();
        cluster.runFor(90_000);
        return cluster;
      }

      function remove(cluster: SimulatedCluster) {
        const definition = parse(dcOf(cluster).definitionText!);
        delete definition.nodes.node1;
        delete definition.fencing.devices[BMC];
        delete definition.resources.db.prefer;
        return asked(cluster, {
          method: "config-apply",
          text: stringify(definition),
          author: "jo",
        });
      }

      test.each([2, 3])("after fence confirm and removal with %i nodes", (nodes) => {
        const cluster = lost(nodes);
        cluster.hosts[1]!.request(
          { method: "fence", action: "confirm", target: "node1", author: "jo" },
          () => {},
        );
        cluster.runFor(10_000);
        expect(holderOf(cluster)).toBeDefined();
        expect(problems(cluster)).not.toContain("fencing of");
        expect(remove(cluster)).toMatchObject({ ok: true });
        cluster.runFor(10_000);
        expect(problems(cluster)).toBe("");
      });

      test("but its removal is refused before fence confirm", () => {
        const cluster = lost(3);
        expect(problems(cluster)).toContain("fencing of node1 failed");
        expect(remove(cluster)).toMatchObject({
          code: "NODE_PRESENT",
          hint: expect.stringContaining("fence confirm"),
        });
      });
    },
  );

  test("after the node came back before its watchdog's time", () => {
    const { cluster } = graceCluster({ nodes: 3, fencing: "watchdog" });
    isolate(cluster, "node1");
    cluster.runFor(8_000);
    cluster.network.healAll();
    cluster.runFor(10_000);
    expect(statusOf(cluster).fencing.history).toMatchObject([{ outcome: "failed" }]);
    expect(statusOf(cluster).warnings.map(({ code }) => code)).not.toContain("FENCING_FAILED");
  });

  test("if only an operator wanted it", () => {
    const { cluster } = fencedCluster();
    cluster.power.setMood(BMC, "fails");
    expect(fence(cluster, "off")?.outcome).toBe("failed");
    cluster.power.mendAll();
    cluster.runFor(7_000);
    expect(problems(cluster)).toBe("");
  });
});

test("a fencing does not stay pending if the node joins while it is being recorded", () => {
  const { cluster, acts } = fencedCluster();
  isolate(cluster, "node1");
  cluster.runFor(3_500);
  for (const { disk } of cluster.hosts) disk.latencyMin = 1_500;
  cluster.runFor(1_000);
  cluster.network.healAll();
  for (const { disk } of cluster.hosts) disk.latencyMin = 0.1;
  cluster.runFor(15_000);
  expect(acts).not.toContain("fence node1");
  expect(statusOf(cluster).fencing.history).toMatchObject([{ outcome: "withdrawn" }]);
});

test("the next DC does not turn an operator's unfinished off into a reboot", () => {
  const { cluster, node1 } = fencedCluster();
  dcOf(cluster).request(
    { method: "fence", action: "off", target: "node1", author: "jo" },
    () => {},
  );
  cluster.runUntil(() => !node1.isOn, 10_000, 1);
  powerCycleDc(cluster);
  cluster.runFor(10_000);
  expect(holderOf(cluster)).toBeDefined();
  expect(calls(cluster, "on")).toBe(0);
});

describe("a node that a reboot has left off", () => {
  function leftOff(nodes = 3) {
    const built = fencedCluster(nodes);
    const { cluster, node1 } = built;
    node1.pause(60_000);
    cluster.runUntil(() => !node1.isOn, 30_000, 1);
    // The device fails from the call after the one that verifies "off".
    const call = cluster.power.call.bind(cluster.power);
    cluster.power.call = (by, command, done) => {
      if (command.action === "on") {
        cluster.power.setMood(BMC, "fails");
        cluster.power.call = call;
      }
      return call(by, command, done);
    };
    cluster.runFor(15_000);
    expect(holderOf(cluster)).toBeDefined();
    expect(statusOf(cluster).fencing.history).toMatchObject([{ isStillOff: true }]);
    expect(problems(cluster)).toContain("its power could not be switched on again");
    return built;
  }

  test.each([2, 3])("of %i nodes is switched on when the device works again", (nodes) => {
    const { cluster } = leftOff(nodes);
    cluster.power.mendAll();
    cluster.runFor(20_000);
    expect(problems(cluster)).toBe("");
    expect(statusOf(cluster).fencing.history[0]).not.toHaveProperty("isStillOff");
  });

  test("is switched on without quorum by the command that status names", () => {
    const { cluster, node1 } = fencedCluster(2);
    const survivor = cluster.hosts[1]!;
    node1.pause(60_000);
    cluster.runUntil(() => !node1.isOn, 30_000, 1);
    survivor.powerOff();
    survivor.powerOn(500);
    cluster.runFor(30_000);
    const replies: unknown[] = [];
    survivor.request({ method: "status" }, (reply) => replies.push(reply));
    cluster.runFor(1_000);
    expect(JSON.stringify(replies)).toContain("paceline fence on node1");
    survivor.request({ method: "fence", action: "on", target: "node1", author: "jo" }, (reply) =>
      replies.push(reply),
    );
    cluster.runFor(20_000);
    expect(replies[1]).toMatchObject({ result: { outcome: "succeeded" } });
    expect(problems(cluster)).toBe("");
  });

  test("is switched on by the next DC", () => {
    const { cluster } = leftOff();
    cluster.power.mendAll();
    powerCycleDc(cluster);
    expect(problems(cluster)).toBe("");
  });

  test.each([
    ["off", "works"],
    ["off", "fails"],
    ["confirm", "fails"],
  ] as const)("stays off after fence %s with a device that %s", (action, mood) => {
    const { cluster, node1 } = leftOff();
    cluster.power.setMood(BMC, mood);
    fence(cluster, action);
    cluster.power.mendAll();
    cluster.runFor(20_000);
    powerCycleDc(cluster);
    expect(node1.isOn).toBe(false);
  });

  test("gets no order once it has power, even if it is switched off again", () => {
    const { cluster, node1 } = leftOff();
    const before = calls(cluster, "on");
    isolate(cluster, "node1");
    cluster.power.pressButton("node1");
    cluster.power.mendAll();
    cluster.runFor(20_000);
    node1.powerOff();
    powerCycleDc(cluster);
    expect(calls(cluster, "on")).toBe(before);
  });
});
