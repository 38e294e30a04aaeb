import { describe, expect, test, vi } from "vitest";
import type { NodeOutput } from "../../src/controller/contracts/node-io.ts";
import { OrderExecutor } from "../../src/controller/state/order-executor.ts";
import type { AgentCommand } from "../../src/model/agents/operation.ts";
import type { PeerEvent } from "../../src/model/cluster/peer.ts";
import type { ExplainReport, TimelineEntry } from "../../src/model/reports/control.ts";
import type { NodeLayer } from "./composed-daemon.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import { asked, dcOf, profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

/** What agents did, where, how long after the fault and after this node missed the lost one, and who was DC. */
interface Run {
  readonly afterMs: number;
  readonly sinceMissedMs: number;
  readonly on: string;
  readonly what: string;
  readonly dc: string | undefined;
}

/** As `smallDefinition` has it. */
const INTERVAL_MS = 200;

interface Calm {
  readonly properties?: string;
  readonly meta?: string;
  readonly nodes?: number;
  /** Further lines of `resources`. */
  readonly others?: string;
  readonly wrap?: (node: NodeLayer) => NodeLayer;
}

/** Nodes that have been calm for long; each runs something, r1 the DC. */
function calmCluster({ properties = "", meta = "", nodes = 3, others = "", ...more }: Calm = {}) {
  const runs: Run[] = [];
  let faultAt = 0;
  const missedAt = new Map<string, number>();
  const watch = {
    name: "watch",
    onRun: (host: SimulatedHost, { action, resource }: AgentCommand): undefined => {
      if (action === "monitor") return;
      const at = host.trueTime();
      const sinceMissedMs = at - (missedAt.get(host.name) ?? at);
      const what = `${action} ${resource}`;
      const dc = dcOf(cluster)?.name;
      runs.push({ afterMs: at - faultAt, sinceMissedMs, on: host.name, what, dc });
    },
    onPeerEvent: (host: SimulatedHost, { kind }: PeerEvent): undefined => {
      if (kind === "peer-down") missedAt.set(host.name, host.trueTime());
    },
  };
  const resources = Array.from(
    { length: nodes },
    (_, i) => `  r${i + 1}: { agent: dummy${meta} }\n`,
  ).join("");
  const { cluster } = smallCluster(
    3,
    profileOf("calm", nodes),
    (names) =>
      smallDefinition(names, {
        properties: `grace-period: 0, ${properties}`,
        resources: resources + others,
        fencing: "",
      }),
    { moreCheckers: [watch], ...more },
  );
  cluster.startAll();
  cluster.runFor(20_000);
  const dc = dcOf(cluster);
  expect([...dc.world.active().keys()]).toEqual(["r1"]);
  runs.length = 0;
  faultAt = cluster.queue.now;
  return { cluster, dc, runs, startsOfR1: () => runs.filter(({ what }) => what === "start r1") };
}

/** An older daemon does not say that it knows standing orders. */
function older(node: NodeLayer): NodeLayer {
  const told = (output: NodeOutput): NodeOutput => {
    if (output.kind !== "messaging" || output.command.kind !== "send") return output;
    const text = new TextDecoder()
      .decode(output.command.payload)
      .replace(',"standing-checked"', "");
    return { ...output, command: { ...output.command, payload: new TextEncoder().encode(text) } };
  };
  return {
    step: (now, input) => node.step(now, input).map(told),
    nextDeadline: () => node.nextDeadline(),
  };
}

describe("standing orders", () => {
  test("of several starts the first is given out by itself, and the others in the next step", () => {
    const steps = new Map<NodeLayer, number[]>();
    const wrap = (node: NodeLayer): NodeLayer => ({
      step: (now, input) => {
        const outputs = node.step(now, input);
        const told = outputs.filter(
          (each) => each.kind === "note" && each.event === "standing-order",
        );
        if (told.length > 0 || steps.has(node))
          steps.set(node, [...(steps.get(node) ?? []), told.length]);
        return outputs;
      },
      nextDeadline: () => node.nextDeadline(),
    });
    const resources = [1, 2, 3, 4, 5, 6].map((i) => `  r${i}: { agent: dummy }\n`).join("");
    const { cluster } = smallCluster(
      3,
      profileOf("calm", 3),
      (names) =>
        smallDefinition(names, {
          properties: "grace-period: 0",
          resources,
          fencing: "",
          location: [1, 2, 3, 4, 5, 6]
            .map((i) => `{ resource: r${i}, node: node1, score: 100 }`)
            .join(", "),
        }),
      { wrap },
    );
    cluster.startAll();
    cluster.runFor(20_000);
    cluster.hosts[0]!.powerOff();
    cluster.runFor(5_000);
    expect([...steps.values()].map((counts) => counts.slice(0, 3))).toEqual([
      [1, 2, 0],
      [1, 2, 0],
    ]);
  });

  test("the successor starts at once what ran on the lost DC, and says why", () => {
    const { cluster, dc, startsOfR1 } = calmCluster();
    dc.powerOff();
    cluster.runFor(5_000);
    const [start, ...more] = startsOfR1();
    expect(start?.dc).toBeUndefined();
    expect(more).toEqual([]);
    const timeline = asked(cluster, { method: "timeline", limit: 100 });
    const entries = (timeline?.ok === true ? timeline.result : []) as readonly TimelineEntry[];
    const facts = entries.map(({ fact }) => fact);
    const where = { resource: "r1", node: start?.on };
    expect(facts).toContainEqual({ code: "STANDING_ORDER", ...where, lost: dc.name });
    expect(facts).toContainEqual({ code: "OPERATION_DONE", ...where, operation: "start" });
    const incident = entries.filter((entry) => entry.incident !== undefined);
    expect(incident.map(({ phase }) => phase).slice(0, 3)).toEqual([
      "fault",
      "detection",
      "decision",
    ]);
    expect(
      incident.filter(({ phase, resource }) => phase === "recovery" && resource === "r1"),
    ).toHaveLength(1);
    const explained = asked(cluster, { method: "explain", resource: "r1" });
    const { runs = [] } = (explained?.ok === true ? explained.result : {}) as ExplainReport;
    expect(runs.find(({ operation }) => operation === "start")?.standingFor).toBe(dc.name);
  });

  test.each([
    { isHarmless: false, planningMs: 40 },
    { isHarmless: true, planningMs: 0 },
  ])(
    "with 100 more resources the lost node gets $planningMs ms to plan its stops (harmless twice: $isHarmless)",
    ({ isHarmless, planningMs }) => {
      const stopped = (i: number) => `  s${i}: { agent: dummy, meta: { target-role: Stopped } }\n`;
      const [few = 0, many = 0] = [0, 100].map((length) => {
        const others = Array.from({ length }, (_, i) => stopped(i)).join("");
        const meta = `, meta: { harmless-twice: ${isHarmless} }`;
        const { cluster, dc, startsOfR1 } = calmCluster({ meta, others });
        dc.powerOff();
        cluster.runFor(5_000);
        expect(cluster.hosts.some((host) => host.standingStarts > 0)).toBe(true);
        return startsOfR1()[0]?.sinceMissedMs;
      });
      expect(many - few).toBeCloseTo(planningMs, -1);
    },
  );

  test.each([3, 5])("of %i nodes each loss ends as it does without them", (nodes) => {
    for (let lost = 1; lost <= nodes; lost++) {
      const [given, without] = [true, false].map((isOn) => {
        const { cluster, runs } = calmCluster({ nodes, properties: `standing-orders: ${isOn}` });
        cluster.host(`node${lost}`).powerOff();
        cluster.runFor(3_000);
        return runs.map(({ what, on }) => `${what} ${on}`).sort();
      });
      expect(given).toEqual(without);
    }
  });

  test("what must not run twice waits until the lost node has had its time to let go", () => {
    const { cluster, dc, startsOfR1 } = calmCluster({ meta: ", meta: { harmless-twice: false }" });
    dc.powerOff();
    cluster.runFor(5_000);
    const starts = startsOfR1();
    expect(starts).toHaveLength(1);
    // Clocks differ by less than a thousandth.
    expect(starts[0]?.sinceMissedMs).toBeGreaterThan(1.499 * INTERVAL_MS);
  });

  test.each<[string, Calm]>([
    ["the definition does not want them", { properties: "standing-orders: false" }],
    ["a member is of an earlier release", { wrap: older }],
  ])("%s: there is another DC first", (_, settings) => {
    const { cluster, dc, startsOfR1 } = calmCluster(settings);
    dc.powerOff();
    cluster.runFor(5_000);
    expect(startsOfR1()).toMatchObject([{ dc: expect.any(String) }]);
  });

  test("a member that hangs delays a move no longer than its orders may hold", () => {
    const { cluster, dc, startsOfR1 } = calmCluster();
    const [holder, target] = cluster.hosts.filter((host) => host !== dc) as [
      SimulatedHost,
      SimulatedHost,
    ];
    holder.blockMain(9_000);
    cluster.runFor(10);
    const move = { id: "migrate:r1", kind: "migrate", target: "r1", node: target.name } as const;
    dc.request({ method: "override-set", override: { ...move, author: "ann" } }, () => {});
    cluster.runFor(12_000);
    const starts = startsOfR1();
    expect(starts).toMatchObject([{ on: target.name }]);
    expect(starts[0]?.afterMs).toBeGreaterThan(1_000);
    expect(starts[0]?.afterMs).toBeLessThan(3_000);
  });
});

const EXCLUSIVE = ", meta: { harmless-twice: false }";

function standingStarts({ hosts }: SimulatedCluster): number {
  return hosts.reduce((sum, host) => sum + host.standingStarts, 0);
}

describe("standing orders are carried out", () => {
  test.each([
    ["ignore", 1],
    ["stop", 0],
  ])("by the last of two nodes only if it goes on: %s", (policy, starts) => {
    const { cluster, dc, startsOfR1 } = calmCluster({
      nodes: 2,
      properties: `no-quorum-policy: ${policy}`,
    });
    dc.powerOff();
    cluster.runFor(5_000);
    expect([standingStarts(cluster), startsOfR1().length]).toEqual([starts, starts]);
  });

  test("after their holder was paused for a moment, long before", () => {
    const { cluster, dc } = calmCluster();
    const event = (at: number) => ({ kind: "self-paused", ms: 200, at }) as const;
    for (const host of cluster.hosts)
      host.deliver({ kind: "peer", event: event(host.now()) } as never);
    cluster.runFor(3_000);
    dc.powerOff();
    cluster.runFor(5_000);
    expect(standingStarts(cluster)).toBe(1);
  });

  test("after a change of their holder's status that needed no plan", () => {
    const { cluster, dc } = calmCluster();
    const actual = Object.getOwnPropertyDescriptor(OrderExecutor.prototype, "lrm")!.value;
    const changed = new Set<OrderExecutor>();
    const spy = vi.spyOn(OrderExecutor.prototype, "lrm").mockImplementation(function (
      this: OrderExecutor,
      now,
      input,
    ) {
      const services = [{ name: "web", servers: [] }];
      const first = changed.has(this)
        ? []
        : actual.call(this, now, { kind: "set-services", services });
      changed.add(this);
      return [...first, ...actual.call(this, now, input)];
    });
    cluster.runFor(5_000);
    spy.mockRestore();
    dc.powerOff();
    cluster.runFor(5_000);
    expect(standingStarts(cluster)).toBe(1);
  });
});

describe("standing orders are not carried out", () => {
  test.each(["stop", "freeze", "ignore"])("while a member hears the lost node: %s", (policy) => {
    for (const other of ["node2", "node3"]) {
      const { cluster, dc } = calmCluster({ properties: `no-quorum-policy: ${policy}` });
      cluster.network.partition([[dc.name], [other]], cluster.links);
      // Nobody is left out before five intervals.
      cluster.runFor(4 * INTERVAL_MS);
      expect(cluster.observe(cluster.host(other))?.members).not.toContain(dc.name);
      expect(standingStarts(cluster)).toBe(0);
    }
  });

  test("while the lost node runs on with one neighbour, though a majority misses it", () => {
    const { cluster, runs } = calmCluster({ nodes: 5, meta: EXCLUSIVE });
    cluster.network.partition([["node5"], ["node1", "node3", "node4"]], cluster.links);
    cluster.runFor(10_000);
    const ofIt = runs.map(({ what }) => what).filter((what) => what.endsWith("r5"));
    expect(ofIt).toEqual(["stop r5", "start r5"]);
  });

  test("if the resource is stopped by hand while they wait for the lost node", () => {
    const { cluster, dc, runs } = calmCluster({ meta: EXCLUSIVE });
    const others = [dc, cluster.host("node3")];
    cluster.host("node2").powerOff();
    cluster.runUntil(
      () => others.every((host) => cluster.observe(host)?.members.length === 2),
      5_000,
      1,
    );
    const override = { id: "stop:r2", kind: "stop", target: "r2", author: "ann" } as const;
    expect(asked(cluster, { method: "override-set", override })).toMatchObject({ ok: true });
    cluster.runFor(5_000);
    expect(runs).toEqual([]);
  });
});
