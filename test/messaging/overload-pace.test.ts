import { describe, expect, test } from "vitest";
import { body, MessagingNet } from "./messaging-net.ts";
import { calmNet, INTERVAL_MS, losses, NODES } from "./sentry-net.ts";

const STUCK_AFTER_MS = 3_000;

/** How often the main loop of a daemon reports. */
const BEACON_MS = 2_500;

describe("the pace", () => {
  const paces = (net: MessagingNet, name: string) =>
    net.told("pace", name).map((e) => e.stretch > 1);

  test("is slow for some seconds when many nodes start together", () => {
    const nodes = Array.from({ length: 18 }, (_, i) => `n${100 + i}`);
    const net = calmNet({ nodes }).run(2_000);
    for (const name of nodes) expect(paces(net, name)).toEqual([true, false]);
    expect(losses(net)).toEqual([]);
  });

  test.each([
    [32, 100, 4],
    [33, 100, 8],
    [33, 200, 4],
  ])(
    "of %i nodes at %i ms is slower by %i, and nobody is lost by it",
    (count, intervalMs, stretch) => {
      const nodes = Array.from({ length: count }, (_, i) => `n${100 + i}`);
      const net = new MessagingNet({ nodes, intervalMs, hasSentries: true });
      for (const name of nodes) net.start(name);
      expect(
        net
          .run(9_000)
          .told("pace", "n120")
          .map((e) => e.stretch),
      ).toEqual([stretch, 1]);
      expect(losses(net)).toEqual([]);
    },
  );

  test("is slow from the first few on where a large cluster starts, not where some return", () => {
    const nodes = Array.from({ length: 18 }, (_, i) => `n${100 + i}`);
    const few = nodes.slice(0, 5);
    const cold = new MessagingNet({ nodes, hasSentries: true });
    for (const name of few) cold.start(name);
    expect(paces(cold.run(500), "n100")).toEqual([true]);

    const running = new MessagingNet({ nodes, hasSentries: true });
    for (const name of nodes.slice(3)) {
      running.start(name);
      running.post(name, { kind: "advertise", body: body({ quorate: true }) });
    }
    const before = running.run(5_000).told("pace").length;
    for (const name of nodes.slice(0, 3)) running.start(name);
    expect(running.run(1_000).told("pace")).toHaveLength(before);
  });

  test.each([
    ["a DC", { dc: "" }],
    ["a definition", { dc: "n100", definitionVersion: 0 }],
  ])("stays slow while nodes that have met lack %s", (_, lacking) => {
    const nodes = Array.from({ length: 18 }, (_, i) => `n${100 + i}`);
    const net = new MessagingNet({ nodes, hasSentries: true });
    const say = (said: object) => {
      for (const name of nodes)
        net.post(name, { kind: "advertise", body: body({ quorate: true, ...said }) });
    };
    for (const name of nodes) net.start(name);
    net.run(1_000);
    say(lacking);
    expect(paces(net.run(10_000), "n117")).toEqual([true]);
    say({ dc: "n100" });
    expect(paces(net.run(7_000), "n117")).toEqual([true, false]);
    expect(losses(net)).toEqual([]);
  });

  test("stays slow for a main loop that waits after its start, which counts as hanging four times as late", () => {
    const nodes = Array.from({ length: 18 }, (_, i) => `n${100 + i}`);
    const net = new MessagingNet({ nodes, hasSentries: true });
    for (const name of nodes) net.start(name);
    net.run(500).blockMain("n100", true);
    const stuck = () => net.told("peer-down").filter(({ reason }) => reason === "stuck");
    net.run(4 * STUCK_AFTER_MS);
    expect([paces(net, "n117"), stuck()]).toEqual([[true], []]);
    net.run(1.2 * STUCK_AFTER_MS);
    expect(stuck()).toHaveLength(17);
  });

  test("gives no more time to a main loop that hangs in a running cluster", () => {
    const net = calmNet();
    for (const name of NODES)
      net.post(name, { kind: "advertise", body: body({ quorate: true, dc: "a" }) });
    net.run(1_000).blockMain("f", true);
    // The first sentry is late all the time.
    const stuck = () => net.told("peer-down").filter(({ reason }) => reason === "stuck");
    for (let ms = 0; ms < 2.4 * STUCK_AFTER_MS; ms += 70) {
      net.pause("a", 65);
      net.run(70);
    }
    expect(paces(net, "f")).toContain(true);
    expect(stuck()).toHaveLength(NODES.length - 1);
  });

  test.each([
    ["a", 0.9, [true, false]],
    ["a", 0.5, []],
    ["f", 0.9, []],
  ])(
    "where the main loop of %s waits for a processor %f of the time: %j",
    (name, share, expected) => {
      const net = calmNet();
      net.post(name, { kind: "main-alive", waitedShare: share });
      expect(paces(net.run(5_000), "k")).toEqual(expected);
      expect(losses(net)).toEqual([]);
    },
  );

  test.each([
    [2.5, []],
    [7.5, []],
    [10, [true, false]],
  ])(
    "of a formed cluster, where a sentry keeps waiting for a processor for %f s: %j",
    (seconds, expected) => {
      const net = calmNet();
      for (const name of NODES)
        net.post(name, { kind: "advertise", body: body({ quorate: true, dc: "a" }) });
      net.run(1_000).blockMain("a", true);
      for (let ms = 0; ms < seconds * 1_000; ms += BEACON_MS)
        net.run(BEACON_MS).post("a", { kind: "main-alive", waitedShare: 0.9 });
      net.blockMain("a", false);
      expect(paces(net.run(5_000), "k")).toEqual(expected);
    },
  );

  test("of a node that was cut off on a busy machine is that of the sentries once it is quiet again", () => {
    const net = calmNet();
    for (const name of NODES)
      net.post(name, { kind: "advertise", body: body({ quorate: true, dc: "a" }) });
    net.run(1_000).isolate("f");
    net.blockMain("f", true);
    for (let i = 0; i < 4; i++)
      net.run(BEACON_MS).post("f", { kind: "main-alive", waitedShare: 0.9 });
    net.blockMain("f", false);
    net.post("f", { kind: "advertise", body: body({ quorate: true }) });
    net.heal();
    expect(paces(net.run(3_000), "f")).toEqual([true, false]);
    expect(paces(net, "a")).toEqual([]);
  });

  test("follows a sentry that is late again and again, not one that pauses once", () => {
    const net = calmNet();
    // Its next advertisement is due in 70 ms.
    net.pause("a", 115);
    expect(paces(net.run(4_000), "k")).toEqual([]);
    for (let i = 0; i < 20; i++) {
      net.run(65).pause("a", 50);
      net.run(INTERVAL_MS - 65);
    }
    expect(paces(net, "k")).toEqual([true]);
    expect(paces(net.run(5_000), "k")).toEqual([true, false]);
    expect(losses(net)).toEqual([]);
  });
});
