import { describe, expect, test } from "vitest";
import { graceCluster, graceDefinition } from "./grace-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

const NODES = ["node1", "node2", "node3"];
const address = (agent: string, params: string): string => `agent: ${agent}, params: { ${params} }`;
const IPADDR2 = address("ocf:heartbeat:IPaddr2", "ip: 10.77.0.50, cidr_netmask: 24");
const VIP = address("vip", "ip: 10.77.0.50/24");
const OTHER_VIP = address("vip", "ip: 10.77.0.51/24");

/** Pairs of resources that manage the same thing. */
const EQUIVALENTS: [name: string, old: string, next: string][] = [
  ["IPaddr2 by vip", IPADDR2, VIP],
  ["vip by IPaddr2", VIP, IPADDR2],
  ["IPaddr2 by a list", IPADDR2, address("vip", 'ip: "10.77.0.49/24 10.77.0.50/24"')],
  [
    "IPv6addr by vip",
    address("ocf:heartbeat:IPv6addr", 'ipv6addr: "2001:DB8::50"'),
    address("vip", 'ip: "2001:db8::50/64"'),
  ],
  ["an agent by a unit", "agent: ocf:heartbeat:nginx", "agent: systemd:nginx"],
];

/** A running cluster in which the operations in `failing`, such as `start old`, fail. */
function site(...failing: string[]) {
  const { cluster, acts } = graceCluster({ nodes: 3, fencing: "devices" });
  for (const { world } of cluster.hosts) {
    world.faults = (_, resource, action) =>
      failing.includes(`${action} ${resource}`) ? { kind: "fail", rc: 1 } : undefined;
  }
  return {
    cluster,
    acts,
    failing,
    apply(entries: Record<string, string>, revertOnFailure = false): void {
      const lines = Object.entries(entries).map(([id, body]) => `  ${id}: { ${body} }\n`);
      const text = graceDefinition(NODES, {
        nodes: 3,
        fencing: "devices",
        resources: lines.join(""),
      });
      const reply = asked(cluster, { method: "config-apply", text, author: "jo", revertOnFailure });
      expect(reply).toMatchObject({ ok: true });
      cluster.runFor(2_000);
    },
    row: (id: string) => statusOf(cluster).resources.find((each) => each.id === id),
  };
}

describe("a block", () => {
  function blocked(old: string, others: Record<string, string> = {}) {
    const it = site("start old", "stop old");
    it.apply({ old, ...others });
    expect(it.row("old")?.blocked?.why?.code).toBe("NEVER_RAN");
    return it;
  }

  test.each(EQUIVALENTS)(
    "passes to the replacement of %s until it is confirmed",
    (_, old, next) => {
      const { cluster, acts, apply, row } = blocked(old);
      apply({ next });
      dcOf(cluster).upgradeDaemon(500);
      cluster.runFor(5_000);
      expect(acts.filter((act) => act.startsWith("start next"))).toEqual([]);
      const why = row("next")?.blocked?.why;
      const ids = why?.code === "NEVER_RAN" ? why.blocks.map(({ id }) => id) : [];
      expect(ids).toHaveLength(1);
      asked(cluster, { method: "confirm-stopped", ids, author: "jo" });
      cluster.runFor(2_000);
      expect(row("next")?.role).toBe("Started");
    },
  );

  test("covers its address when a later edit adds it with another agent", () => {
    const { apply, row } = blocked(IPADDR2);
    apply({});
    apply({ next: VIP, other: OTHER_VIP });
    expect(row("next")?.blocked?.why?.code).toBe("NEVER_RAN");
    expect(row("other")?.role).toBe("Started");
  });

  const MOVED = address("ocf:heartbeat:IPaddr2", "ip: 10.77.0.52, cidr_netmask: 24");
  const NARROW = address("ocf:heartbeat:IPaddr2", "ip: 10.77.0.50, cidr_netmask: 25");
  const SPARE = address("ocf:heartbeat:IPaddr2", "ip: 10.77.0.53, cidr_netmask: 24");
  type Entries = Record<string, string>;

  test.each<[string, Entries, Entries[]]>([
    ["a new resource with another agent", {}, [{ old: MOVED, next: VIP }]],
    ["a new resource with another netmask", {}, [{ old: MOVED, next: NARROW }]],
    ["a resource of a later edit", {}, [{ old: MOVED }, { old: MOVED, next: VIP }]],
    ["a resource that follows its removal", {}, [{ old: MOVED }, {}, { next: VIP }]],
    ["an existing resource", { next: SPARE }, [{ old: MOVED, next: VIP }]],
    ["an existing resource in a swap", { next: SPARE }, [{ old: SPARE, next: IPADDR2 }]],
    ["an existing resource as it is removed", { next: SPARE }, [{ next: NARROW }]],
  ])("follows the address that the resource gives up to %s", (_, others, edits) => {
    const { acts, apply, row } = blocked(IPADDR2, others);
    acts.length = 0;
    for (const edit of edits) apply({ ...edit, other: OTHER_VIP });
    expect(acts.filter((act) => act.startsWith("start next"))).toEqual([]);
    expect(row("next")?.blocked?.why?.code).toBe("NEVER_RAN");
    expect(row("other")?.role).toBe("Started");
  });

  test("follows the address if the stop that failed has parameters of its own", () => {
    const { apply, row } = blocked(`${IPADDR2}, operations: { stop: { params: { flush: 1 } } }`);
    apply({ old: MOVED, next: VIP });
    expect(row("next")?.blocked?.why?.code).toBe("NEVER_RAN");
  });

  test("follows a service that the resource gives up to a unit", () => {
    const { apply, row } = blocked("agent: ocf:heartbeat:nginx");
    apply({ old: "agent: ocf:heartbeat:apache", next: "agent: systemd:nginx" });
    expect(row("next")?.blocked?.why?.code).toBe("NEVER_RAN");
  });

  test("does not cover an address that the resource had before the one that failed", () => {
    const it = site();
    it.apply({ old: MOVED });
    it.failing.push("start old");
    it.apply({ old: IPADDR2 });
    it.failing.push("stop old");
    it.apply({ old: NARROW });
    expect(it.row("old")?.blocked?.why?.code).toBe("NEVER_RAN");
    it.apply({ old: SPARE, next: address("vip", "ip: 10.77.0.52/24") });
    expect(it.row("next")?.blocked).toBeNull();
    expect(it.row("next")?.role).toBe("Started");
  });

  test("covers neither another address nor a resource that was defined beside it", () => {
    const arp = address("ocf:heartbeat:SendArp", "ip: 10.77.0.50");
    const { apply, row } = blocked(IPADDR2, { arp });
    apply({ arp, other: OTHER_VIP });
    expect([row("arp")?.role, row("other")?.role]).toEqual(["Started", "Started"]);
  });
});

describe("a watched edit", () => {
  function outcomeOf(old: string, next: string) {
    const { cluster, apply, row } = site("start next");
    apply({ old });
    apply({ next }, true);
    const watch = () => {
      const cib = cluster.observe(dcOf(cluster))?.cib;
      return [...(cib?.history ?? []), cib?.definition][2]?.watch;
    };
    cluster.runUntil(() => ["kept", "reverted"].includes(watch()?.state ?? ""), 60_000);
    cluster.runFor(2_000);
    return { state: watch()?.state, role: row("old")?.role };
  }

  test.each(EQUIVALENTS)("is rolled back if the replacement of %s fails", (_, old, next) => {
    expect(outcomeOf(old, next)).toEqual({ state: "reverted", role: "Started" });
  });

  test("is kept if another address with another agent fails", () => {
    expect(outcomeOf(IPADDR2, OTHER_VIP).state).toBe("kept");
  });
});
