import { expect, test } from "vitest";
import type { MessagingNet } from "./messaging-net.ts";
import { calmNet, INTERVAL_MS, NODES } from "./sentry-net.ts";

/** When f sends something to that node from now on. */
function sentTo(net: MessagingNet, name: string): number[] {
  const [from, to] = ["f", name].map((each) => net.addressOf(NODES.indexOf(each), 0));
  const times: number[] = [];
  net.wiretap = (frame, address) => {
    if (frame.from.address === from && address === to) times.push(net.now);
  };
  return times;
}

test("two quiet nodes that have measured their round trip leave each other alone", () => {
  const net = calmNet().run(25_000);
  const times = sentTo(net, "g");
  net.run(15_000);
  expect(times).toEqual([]);
  net.crash("a");
  net.crash("b");
  net.crash("g");
  net.run(1_000);
  expect(net.told("peer-down", "f", "g")).toHaveLength(1);
});

test("they measure on while it is long enough to put off a verdict", () => {
  const net = calmNet({ delayMs: 15 }).run(25_000);
  const times = sentTo(net, "g");
  net.run(15_000);
  expect(times).not.toEqual([]);
});

test("without the first node, a quiet one advertises when the other sentry wakes it", () => {
  const net = calmNet();
  net.crash("a");
  const times = sentTo(net, "b");
  const heardAt: number[] = [];
  const { wiretap } = net;
  net.wiretap = (frame, to) => {
    wiretap?.(frame, to);
    if (frame.from.address === net.addressOf(1, 0) && to === "group") heardAt.push(net.now);
  };
  net.run(INTERVAL_MS);
  expect(times).toHaveLength(1);
  expect(times[0]).toBeCloseTo(heardAt[0] ?? 0, 0);
});
