import { describe, expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import {
  type ResourceSource,
  resourceReports,
} from "../../src/controller/reports/resource-reports.ts";
import { placementsByPrimitive } from "../../src/controller/state/placed-instances.ts";
import type { NodeStatus } from "../../src/model/cluster/cluster-status.ts";
import { plan } from "../../src/policy/make-plan.ts";

function source(
  text: string,
  online: readonly string[],
  attributes: Readonly<Record<string, readonly [string, string][]>> = {},
): ResourceSource {
  const { definition } = loadDefinition(`cluster: reports\nmessaging: { key-file: /k }\n${text}`);
  if (definition === undefined) throw new Error("the definition is wrong");
  const { policy } = definition;
  const nodes = policy.nodes.map(({ name }): NodeStatus => {
    const up = online.includes(name);
    return {
      name,
      member: up,
      daemonOnline: up,
      join: up ? "member" : "down",
      expected: up ? "member" : "down",
      attributes: new Map(attributes[name]),
      history: [],
    };
  });
  return {
    self: "node1",
    definition,
    policy,
    plan: plan(policy, { quorate: true, nodes, tickets: [] }, 0, { explain: true }),
    dc: "node1",
    acting: null,
    quorum: {
      quorate: true,
      votes: 2,
      expected: 3,
      needed: 2,
      options: [],
      policy: "stop",
      tieBreaker: null,
      waitingFor: null,
    },
    stateOf: (name) => (online.includes(name) ? "online" : "offline"),
    collected: undefined,
    activeHere: [],
    wall: 0,
    timeline: [],
    longest: () => undefined,
    transition: {
      state: "idle",
      id: null,
      startedAt: null,
      done: 0,
      total: 0,
      running: [],
      waitingFor: null,
    },
  };
}

const NODES = "nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }";
const FENCING = "properties: { fencing-enabled: false }";

test("an instance of a clone that no node is left for is not missing", () => {
  const rows = resourceReports(
    source(
      `${NODES}\n${FENCING}\nresources:\n  ping: { agent: dummy }\n  ping-set: { clone: ping }`,
      ["node1", "node2"],
    ),
  );
  expect(rows.map((row) => [row.id, row.stoppedReason])).toEqual([
    ["ping:0", "will start on node1"],
    ["ping:1", "will start on node2"],
    ["ping:2", null],
  ]);
});

test("where none of them has a node, every one is missing", () => {
  const rows = resourceReports(
    source(
      `${NODES}\n${FENCING}\nresources:\n  ping: { agent: dummy }\n  ping-set: { clone: ping }\nconstraints:\n  location: [ { resource: ping-set, rule: "not_defined room", score: -INFINITY } ]`,
      ["node1", "node2"],
    ),
  );
  expect(rows.every((row) => row.stoppedReason?.startsWith("no node may run it"))).toBe(true);
  expect(rows.length).toBeGreaterThan(0);
});

test("that no node may run it comes with why", () => {
  const constraints = "constraints:\n  ticket: [ { ticket: site-a, resource: web } ]";
  const web = `${NODES}\n${FENCING}\nresources:\n  web: { agent: dummy }\n`;
  const reasonOf = (text: string, online: readonly string[]) =>
    resourceReports(source(text, online))[0]?.stoppedReason;
  expect(reasonOf(`${web}${constraints}`, ["node1", "node2"])).toBe(
    "no node may run it: ticket site-a not granted",
  );
  expect(reasonOf(web, [])).toBe("no node may run it: every node is offline");
});

test.each(["true", "yes", "on"])("promotable: %s", (word) => {
  const clone = `db-set: { clone: db, meta: { promotable: ${word} } }`;
  const text = `${NODES}\n${FENCING}\nresources:\n  db: { agent: stateful }\n  ${clone}`;
  expect(resourceReports(source(text, ["node1"]))[0]?.promotable).toBe(true);
});

test("what keeps a resource from every node comes as a code, beside the sentence", () => {
  const [row] = resourceReports(
    source(
      `${NODES}\n${FENCING}\nresources:\n  web: { agent: dummy }\nconstraints:\n  ticket: [ { ticket: site-a, resource: web } ]`,
      ["node1", "node2"],
    ),
  );
  const cause = { code: "TICKET", ticket: "site-a" };
  const why = { code: "NO_NODE", obstacles: [{ nodes: expect.anything(), bans: [{ cause }] }] };
  expect(row?.whyStopped).toMatchObject(why);
  expect(row?.stoppedReason).toBe("no node may run it: ticket site-a not granted");
});

test.each([
  ["ping-set: { clone: ping }", "ping"],
  ["db-set: { clone: ping, meta: { promotable: true } }", "ping"],
  ["part: { agent: dummy }\n  g: { group: [ping, part] }\n  g-set: { clone: g }", "ping"],
])("an instance that was given up after a failure is missing, not spare: %s", (clone, failed) => {
  const agent = clone.includes("promotable") ? "stateful" : "dummy";
  const text = `${NODES}\n${FENCING}\nresources:\n  ping: { agent: ${agent} }\n  ${clone}`;
  const given = (attributes: Parameters<typeof source>[2]) =>
    resourceReports(source(text, ["node1", "node2"], attributes)).filter(
      ({ whyStopped }) => whyStopped !== undefined && whyStopped.code !== "STARTS",
    );
  // Nobody misses the instance for node3, which is down.
  expect(given({})).toEqual([]);
  const missing = given({ node2: [[`fail-count-${failed}#start_0`, "INFINITY"]] });
  expect(missing.map(({ whyStopped }) => whyStopped?.code)).toContain("NO_NODE");
  const instances = new Set(missing.map(({ id }) => id.replace(/.*:/, "")));
  expect(instances.size).toBe(1);
  expect(JSON.stringify(missing[0]?.whyStopped)).toContain('"code":"FAILED"');
});

test("an operation is shown with the instance on its node, however the plan numbers them", () => {
  const text = `${NODES}\n${FENCING}\nresources:\n  ping: { agent: dummy }\n  ping-set: { clone: ping }`;
  const given = source(text, ["node1", "node2"]);
  const placements = given.plan?.placements.map((each, index) => {
    const nodes = [["node1"], ["node2"], []][index] ?? [];
    return {
      ...each,
      current: { role: nodes.length === 0 ? "Stopped" : "Started", nodes },
    } as const;
  });
  const monitor = (resource: string, node: string) =>
    ({ operation: "monitor", resource, node, since: 0, timeoutMs: 20_000 }) as const;
  const running = [
    monitor("ping:1", "node1"),
    monitor("ping:0", "node2"),
    monitor("ping:2", "node3"),
  ];
  const rows = resourceReports({
    ...given,
    plan: { ...given.plan!, placements: placements ?? [] },
    transition: { ...given.transition, running },
  });
  expect(rows.map(({ pending }) => pending?.node)).toEqual(["node1", "node2", "node3"]);
});

describe("while the status of node3 is missing", () => {
  const WEB = `${NODES}\n${FENCING}\nresources:\n  web: { agent: dummy }\n`;
  const CLONE = `${WEB}  web-set: { clone: web }\n`;
  const codes = (text: string, more: Partial<ResourceSource> = {}) =>
    resourceReports({ ...source(text, ["node1", "node2"]), untold: ["node3"], ...more }).map(
      ({ whyStopped }) => whyStopped?.code,
    );
  const placedWith = (text: string, ...online: string[]) =>
    placementsByPrimitive(source(text, online).plan);

  test("a resource is unknown unless the last plan had it on other nodes, or nowhere", () => {
    expect(codes(WEB)).toEqual(["UNKNOWN"]);
    expect(codes(WEB, { lastPlaced: placedWith(WEB, "node3") })).toEqual(["UNKNOWN"]);
    expect(codes(WEB, { lastPlaced: placedWith(WEB.replace("web", "db")) })).toEqual(["UNKNOWN"]);
    expect(codes(WEB, { lastPlaced: placedWith(WEB, "node1") })).toEqual(["STARTS"]);
    const held = `${WEB}constraints:\n  ticket: [ { ticket: site-a, resource: web } ]`;
    expect(codes(held, { lastPlaced: placedWith(held, "node1", "node3") })).toEqual(["NO_NODE"]);
  });

  test("the instance of a clone that may run there is unknown, not spare", () => {
    expect(codes(CLONE).at(-1)).toBe("UNKNOWN");
    const lastPlaced = placedWith(CLONE, "node1", "node2");
    expect(codes(CLONE, { lastPlaced })).toEqual(["STARTS", "STARTS", undefined]);
  });

  test("a witness runs nothing", () => {
    const text = WEB.replace("node3: 10.0.0.3", "node3: { addresses: [10.0.0.3], role: witness }");
    expect(codes(text)).toEqual(["STARTS"]);
  });

  test.each([
    ["stop", "NO_QUORUM"],
    ["freeze", "UNKNOWN"],
    ["ignore", "UNKNOWN"],
  ])("without quorum, no-quorum-policy %s gives %s", (policy, code) => {
    const quorum = { ...source(WEB, []).quorum, quorate: false, policy };
    const side = { dc: null, acting: "node1", quorum };
    expect(codes(WEB, side)).toEqual([code]);
    expect(codes(WEB, { ...side, plan: undefined })).toEqual([code]);
  });

  test("a resource that is stopped on purpose stays so", () => {
    const text = WEB.replace("dummy", "dummy, meta: { target-role: Stopped }");
    expect(codes(text)).toEqual([undefined]);
  });
});
