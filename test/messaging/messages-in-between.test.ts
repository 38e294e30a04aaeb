import { describe, expect, test } from "vitest";
import { MessagingNet } from "./messaging-net.ts";

describe("messages between two advertisements", () => {
  const payload = new Uint8Array(10);

  /** The last advertisement is 800 ms old, and a message has just come. */
  function chatted(intervals: number): MessagingNet {
    const net = new MessagingNet({ nodes: ["a", "b"], intervalMs: 1000 }).startAll();
    let advertAt = 0;
    net.wiretap = ({ from }, to) => {
      if (to === "group" && from.address === net.addressOf(0, 0)) advertAt = net.now;
    };
    net.run(intervals * 1000);
    net.runUntil(net.now + 1000, () => advertAt === net.now).run(799);
    net.post("a", { kind: "send", to: "b", payload });
    return net.run(1);
  }

  test.each([
    { peer: "regular", intervals: 30, ms: 708 },
    { peer: "new", intervals: 6, ms: 1750 },
  ])("leave a $peer peer $ms ms", ({ intervals, ms }) => {
    const net = chatted(intervals);
    const crashedAt = net.now;
    net.crash("a");
    const [down] = net.run(3000).told("peer-down");
    expect(down!.at - crashedAt).toBeCloseTo(ms, -1);
    expect(down!.lastHeard).toBeCloseTo(crashedAt, -1);
  });

  test("begin the time for which a stalled daemon is waited for", () => {
    const net = chatted(30);
    net.post("b", { kind: "configure", config: net.config("b", { waitsForHosts: "all" }) });
    net.answeringHosts.add("a");
    net.pause("a", 10_000);
    const [down] = net.run(5000).told("peer-down", "b");
    expect(down!.at - down!.lastHeard).toBeGreaterThan(3500);
  });

  test("keep a peer alive whose advertisements and answers are all lost", () => {
    const net = chatted(30);
    net.cut("a", "b");
    for (let i = 0; i < 20; i++) {
      net.run(400).heal();
      net.post("a", { kind: "send", to: "b", payload });
      net.cut("a", "b");
    }
    expect(net.told("peer-down", "b")).toEqual([]);
  });
});
