import { describe, expect, test } from "vitest";
import type { MessagingConfig } from "../../src/model/peer.ts";
import { MessagingNet } from "./messaging-net.ts";
import { INTERVAL_MS, losses, NODES } from "./sentry-net.ts";

/** From the last frame of a punctual node. */
const CALM_DETECTION_MS = 158;

/** It ends a millisecond before all advertise. */
function netThat(waitsForHosts: NonNullable<MessagingConfig["waitsForHosts"]>): MessagingNet {
  const net = new MessagingNet({ nodes: NODES, hasSentries: true });
  for (const name of NODES) net.start(name, { waitsForHosts });
  return net.run(3_099);
}

/** One interval in which these wait so long for a processor; the sentries after they have advertised. */
function holdUp(net: MessagingNet, names: readonly string[], ms: number): void {
  const isSentry = (name: string) => "ab".includes(name);
  for (const name of names.filter((each) => !isSentry(each))) net.pause(name, ms);
  net.run(2);
  for (const name of names.filter(isSentry)) net.pause(name, ms);
  net.run(INTERVAL_MS - 2);
}

function holdUpOften(net: MessagingNet, names: readonly string[]): MessagingNet {
  for (let i = 0; i < 10; i++) holdUp(net, names, i % 2 === 0 ? 40 : 1);
  return net;
}

function silenceOf(net: MessagingNet, name: string): number {
  const { at, lastHeard } = net.told("peer-down", "a", name)[0]!;
  return at - lastHeard;
}

describe("where all nodes have lately been late", () => {
  const others = NODES.filter((name) => name !== "f");

  test.each(["f", "b"])("%s, which alone is missing, gets the time of a calm cluster", (name) => {
    const net = holdUpOften(netThat("all"), NODES);
    net.crash(name);
    expect(silenceOf(net.run(500), name)).toBeCloseTo(CALM_DETECTION_MS, -1);
  });

  test.each(["f", "b"])("the time for which the last frame of %s lay unread counts", (name) => {
    const net = holdUpOften(netThat("all"), NODES);
    const calledAt = net.now + 1;
    holdUp(net, NODES, 30);
    net.crash(name);
    const { at } = net.run(500).told("peer-down", "a", name)[0]!;
    expect(at - calledAt).toBeCloseTo(CALM_DETECTION_MS, -1);
  });

  test("a frame that is read by itself has not lain unread", () => {
    const net = netThat("all");
    holdUp(net, ["f"], 10);
    net.crash("f");
    expect(silenceOf(net.run(500), "f")).toBeGreaterThanOrEqual(CALM_DETECTION_MS);
  });

  test("the time in which the others were not heard either does not count", () => {
    const net = holdUpOften(netThat("all"), NODES);
    net.pause("f", 85);
    holdUp(net, others, 68);
    expect(losses(net.run(500))).toEqual([]);
  });

  test("two that are missing get the time by which all were late", () => {
    const net = holdUpOften(netThat("all"), NODES);
    for (const name of "fg") net.crash(name);
    expect(silenceOf(net.run(500), "f")).toBeGreaterThan(CALM_DETECTION_MS + 30);
  });

  test("so does a single one that must have let go by then, but it is asked as soon as it is missed", () => {
    const net = holdUpOften(netThat("one"), NODES);
    net.crash("f");
    let pings = 0;
    net.wiretap = ({ from }, to) => {
      if (from.address === net.addressOf(0, 0) && to === net.addressOf(5, 0)) pings++;
    };
    net.run(0.3 * INTERVAL_MS);
    expect(pings).toBeGreaterThan(0);
    expect(silenceOf(net.run(500), "f")).toBeGreaterThan(CALM_DETECTION_MS + 30);
  });

  test("a stalled daemon whose host answers is waited for", () => {
    const net = holdUpOften(netThat("all"), NODES);
    net.answeringHosts.add("f");
    net.pause("f", 180);
    expect(losses(net.run(500))).toEqual([]);
  });
});

test("a node that alone has lately been late keeps its allowance", () => {
  const net = holdUpOften(netThat("all"), ["f"]);
  net.pause("f", 100);
  expect(losses(net.run(500))).toEqual([]);
});

test("in a calm cluster nobody is given up sooner than in a small one", () => {
  const net = netThat("all");
  net.crash("f");
  expect(silenceOf(net.run(500), "f")).toBeGreaterThanOrEqual(CALM_DETECTION_MS);
});
