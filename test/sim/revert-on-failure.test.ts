import { describe, expect, test } from "vitest";
import type { ControlReply } from "../../src/model/reports/control.ts";
import { isServing } from "../../src/model/reports/serving-instances.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import {
  asked,
  dcOf,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const MONITOR = "operations: { monitor: { interval: 2s } }";
const GOOD = smallDefinition(NODES, {
  resources: `  ip: { agent: dummy, params: { state: /good }, ${MONITOR} }
  app: { agent: dummy, ${MONITOR} }
  web: { group: [ip, app] }
  other: { agent: dummy, ${MONITOR} }
`,
});
const EDITED = GOOD.replace("state: /good", "state: /new");

/** `failing` lists operations, such as `start ip`, that fail while version 2 is in force. */
function running(...failing: string[]) {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => GOOD);
  const cib = () => cluster.observe(dcOf(cluster) ?? cluster.hosts[0]!)?.cib;
  for (const host of cluster.hosts) {
    host.world.faults = (_host, resource, action) =>
      cib()?.definition?.version === 2 && failing.includes(`${action} ${resource}`)
        ? { kind: "fail", rc: 1 }
        : undefined;
  }
  const active = () => cluster.hosts.flatMap(({ world }) => [...world.active().keys()]).sort();
  const serves = () =>
    cluster.runUntil(
      () => active().join() === "app,ip,other" && cluster.observe(dcOf(cluster))?.settled === true,
      30_000,
    );
  cluster.startAll();
  expect(serves()).toBe(true);
  const apply = (text: string, revertOnFailure = true): ControlReply | undefined =>
    asked(cluster, { method: "config-apply", text, author: "ann", revertOnFailure });
  const watch = () => [...(cib()?.history ?? []), cib()?.definition][1]?.watch;
  const outcome = () => {
    cluster.runUntil(() => !["watching", "reverting", undefined].includes(watch()?.state), 90_000);
    return watch();
  };
  return { cluster, cib, apply, watch, outcome, serves };
}

test.each([
  ["a failed start", EDITED, "start ip", /start of ip failed/],
  ["a dependent that fails", EDITED, "start app", /start of app failed/],
  ["a resource that fails after each start", EDITED, "monitor ip", /ip keeps failing/],
  [
    "a replacement under another name",
    EDITED.replace(/other: \{/, "next: { params: { state: /x },"),
    "start next",
    /start of next/,
  ],
  [
    "a rule that no node satisfies",
    `${GOOD}constraints: { location: [{ resource: web, rule: not_defined site, score: -INFINITY }] }\n`,
    "",
    /ip did not return/,
  ],
])("rolls back after %s", (_name, text, failing, reason) => {
  const { cluster, cib, apply, outcome, serves } = running(failing);
  expect(apply(text)).toMatchObject({ ok: true });
  expect(outcome()).toMatchObject({ state: "reverted", reason: expect.stringMatching(reason) });
  expect(serves()).toBe(true);
  expect(cib()?.definition).toMatchObject({
    version: 3,
    text: GOOD,
    comment: expect.stringMatching(reason),
  });
  expect(cib()?.definition?.watch).toBeUndefined();
  expect(statusOf(cluster).warnings.find(({ code }) => code === "CHANGE_FAILED")?.message).toMatch(
    reason,
  );
});

test.each([
  ["the failure of an unrelated resource", EDITED, ["monitor other", "start other"]],
  [
    "the failure of a new resource",
    EDITED.replace("  other:", "  extra: { agent: dummy }\n  other:"),
    ["start extra"],
  ],
  ["a removal", GOOD.replace(/ {2}other:.*\n/, ""), []],
  [
    "a requested stop, with dependents",
    GOOD.replace("ip: {", "ip: { meta: { target-role: Stopped },"),
    [],
  ],
])("keeps the change after %s", (_name, text, failing) => {
  const { apply, outcome } = running(...failing);
  expect(apply(text)).toMatchObject({ ok: true });
  expect(outcome()?.state).toBe("kept");
});

describe.each([
  ["a failed start", EDITED],
  [
    "a rule that no node satisfies",
    `${GOOD}constraints: { location: [{ resource: web, rule: not_defined site, score: -INFINITY }] }\n`,
  ],
])("rolls back after %s", (_name, text) => {
  test.each(["moving", "recovering", "restarting"])("of a resource that is %s", (state) => {
    const { cluster, apply, outcome } = running("start ip");
    const holder = cluster.hosts.find(({ world }) => world.active().has("ip"))!;
    for (const { world } of cluster.hosts) world.latencyMin = 1_000;
    const common = { target: "web", author: "ann" };
    const ban = {
      ...common,
      id: `ban:web:${holder.name}`,
      kind: "ban",
      node: holder.name,
    } as const;
    const expires = dcOf(cluster).wall() + 240_000;
    const stop = { ...common, id: "stop:web", kind: "stop", expires } as const;
    if (state === "recovering") holder.world.kill("ip");
    else asked(cluster, { method: "override-set", override: state === "moving" ? ban : stop });
    const isDown = () =>
      !statusOf(cluster).resources.some((row) => row.group === "web" && isServing(row));
    expect(cluster.runUntil(isDown, 10_000, 100)).toBe(true);
    expect(apply(text)).toMatchObject({ ok: true });
    if (state === "restarting") {
      cluster.runUntil(() => cluster.observe(dcOf(cluster))?.settled === true, 10_000);
      asked(cluster, { method: "override-remove", ids: [stop.id] });
    }
    expect(outcome()).toMatchObject({ state: "reverted" });
  });
});

test("keeps an edit of a resource that stays stopped for a time", () => {
  const { cluster, apply, outcome } = running("start ip");
  const expires = dcOf(cluster).wall() + 3_600_000;
  const override = { id: "stop:ip", kind: "stop", target: "ip", author: "ann", expires } as const;
  asked(cluster, { method: "override-set", override });
  cluster.runFor(1_000);
  apply(EDITED);
  expect(outcome()).toMatchObject({ state: "kept" });
});

test.each(["watching", "reverting"])("the next DC continues in the state %s", (state) => {
  const { cluster, cib, apply, watch, outcome, serves } = running("start ip");
  apply(EDITED);
  expect(cluster.runUntil(() => watch()?.state === state, 30_000, 0.2)).toBe(true);
  dcOf(cluster).powerOff();
  expect(outcome()?.state).toBe("reverted");
  expect(serves()).toBe(true);
  expect(cib()?.definition).toMatchObject({ version: 3, text: GOOD });
});

test("an edit that is committed between the verdict and the rollback stays", () => {
  const { cluster, cib, apply, watch } = running("start ip");
  apply(EDITED);
  cluster.runUntil(() => watch()?.state === "reverting", 30_000, 1);
  const verdictAt = cluster.queue.now;
  expect(cib()?.definition?.version).toBe(2);

  // The same seed repeats the run, this time with an edit just behind the verdict in the log.
  const again = running("start ip");
  again.apply(EDITED);
  again.cluster.runFor(verdictAt - again.cluster.queue.now - 1);
  again.apply(`${EDITED}# corrected\n`, false);
  again.cluster.runFor(15_000);
  expect(again.watch()).toMatchObject({ state: "superseded", reason: expect.any(String) });
  expect(again.cib()?.definition).toMatchObject({ version: 3, author: "ann" });
});

test("a slow start elsewhere does not delay the rollback", () => {
  const { cluster, apply, watch } = running("start ip");
  for (const { world } of cluster.hosts) {
    const { faults } = world;
    world.faults = (host, resource, action) =>
      resource === "slow" && action === "start" ? { kind: "hang" } : faults(host, resource, action);
  }
  apply(EDITED.replace("  other:", "  slow: { agent: dummy }\n  other:"));
  expect(cluster.runUntil(() => watch()?.state === "reverted", 10_000)).toBe(true);
});

test("keeps the change if the resource returns on another node", () => {
  const { cluster, apply, outcome } = running("start ip");
  cluster.hosts.findLast(({ world }) => !world.active().has("ip"))!.world.faults = () => undefined;
  apply(EDITED);
  expect(outcome()?.state).toBe("kept");
});

test("refuses changes of membership, databases and storage", () => {
  const { cib, apply } = running();
  const adding = (entry: string): string => GOOD.replace("  other:", `  x: ${entry}\n  other:`);
  for (const [text, part] of [
    [
      GOOD.replace(
        "node3: 10.77.0.3",
        "node3: 10.77.0.3, node4: { addresses: [10.77.0.4], role: witness }",
      ),
      "membership (nodes)",
    ],
    [`${GOOD}quorum: { wait-for-all: true }\n`, "membership (quorum)"],
    [adding("{ agent: systemd:mariadb }"), "a database (x)"],
    [adding("{ agent: ocf:heartbeat:Filesystem }"), "storage (x)"],
    [adding("{ clone: other, meta: { promotable: true } }"), "database (other)"],
  ] as const) {
    expect(apply(text)).toMatchObject({
      code: "NOT_REVERTIBLE",
      message: expect.stringContaining(part),
    });
  }
  expect(cib()?.definition?.version).toBe(1);
});

test("watches a change while a node has never been heard", () => {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => GOOD.replace(/fencing:.*/s, ""));
  for (const host of cluster.hosts.slice(0, 2)) host.startDaemon();
  cluster.runUntil(() => cluster.hosts.some(({ world }) => world.active().size > 0), 30_000);
  const text = EDITED.replace(/fencing:.*/s, "");
  expect(
    asked(cluster, { method: "config-apply", text, author: "ann", revertOnFailure: true }),
  ).toMatchObject({ ok: true, result: { watch: expect.anything() } });
});

describe("an address that waits for the election of a primary", () => {
  const WITH_DB = `${GOOD.replace(
    "resources:\n",
    `resources:
  db: { agent: stateful }
  dbs: { clone: db, meta: { promotable: true } }
  db-ip: { agent: dummy, params: { state: /db } }
`,
  )}constraints: { colocation: [{ resource: db-ip, with: "dbs:Promoted", score: INFINITY }] }\n`;

  /** The simulated agent sets no promotion score. */
  function elect(cluster: SimulatedCluster, node: string): void {
    const score = { action: "set", scope: "transient", name: "master-db", value: "5" } as const;
    expect(asked(cluster, { method: "attribute", node, ...score })).toMatchObject({ ok: true });
  }

  function editedAfter(before: (cluster: SimulatedCluster) => void) {
    const { cluster, cib, apply } = running();
    apply(WITH_DB, false);
    before(cluster);
    for (const { world } of cluster.hosts)
      world.faults = (_host, resource, action) =>
        cib()?.definition?.version === 3 && `${action} ${resource}` === "start db-ip"
          ? { kind: "fail", rc: 1 }
          : undefined;
    return { cluster, cib, reply: apply(WITH_DB.replace("state: /db", "state: /typo")) };
  }

  test.each<[string, (cluster: SimulatedCluster) => void]>([
    ["while the clone starts", () => undefined],
    ["after the clone has started", (cluster) => cluster.runFor(5_000)],
    [
      "after the loss of the primary",
      (cluster) => {
        elect(cluster, "node2");
        cluster.runFor(60_000);
        cluster.host("node2").powerOff();
        cluster.runFor(12_000);
      },
    ],
  ])("is watched %s", (_, before) => {
    const { cluster, cib } = editedAfter(before);
    cluster.runFor(3_000);
    elect(cluster, "node1");
    expect(cluster.runUntil(() => cib()?.definition?.version === 4, 60_000)).toBe(true);
    expect(cib()?.definition?.comment).toMatch(/start of db-ip failed/);
  });

  test("is not watched if the clone has long been without a primary", () => {
    const { reply } = editedAfter((cluster) => cluster.runFor(60_000));
    const resources = [{ id: "db", wasPromoted: false }];
    expect(reply).toMatchObject({ result: { watch: { resources } } });
  });
});
