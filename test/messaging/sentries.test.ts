import { describe, expect, test } from "vitest";
import type { MessagingInput } from "../../src/messaging/messaging-machine.ts";
import { interimSpeaker } from "./interim-speaker.ts";
import { body, MessagingNet } from "./messaging-net.ts";
import { calmNet, INTERVAL_MS, losses, NODES } from "./sentry-net.ts";

/** As in a small cluster: from the last advertisement of a regular peer, and some hops. */
const DETECTION_MS = 165;

/** Of twelve nodes. */
const ROUND_MS = 24 * INTERVAL_MS;

/** As a hears it, which is always one. */
function sentriesIn(net: MessagingNet): string {
  const isQuiet = (name: string) => net.told("peer-advert", "a", name).at(-1)?.isQuiet;
  return NODES.filter((name) => !isQuiet(name)).join("");
}

/** Each of these misses each of those. */
function pairs(these: Iterable<string>, those: Iterable<string>): string[] {
  return [...these].flatMap((one) => [...those].map((other) => `${one}${other}`)).sort();
}

const without = (names: string) => NODES.filter((name) => !names.includes(name));

describe.each(["multicast", "unicast"] as const)("sentries, by %s", (transport) => {
  test("the first two by name watch, and nobody is missed", () => {
    const net = calmNet({ transport }).run(3 * ROUND_MS);
    expect(sentriesIn(net)).toBe("ab");
    expect(losses(net)).toEqual([]);
  });

  test.each(["a", "b", "f", "ab", "fg"])("all miss %s, and nobody else", (names) => {
    const net = calmNet({ transport });
    for (const name of names) net.crash(name);
    const expected = pairs(without(names), names);
    expect(losses(net.run(DETECTION_MS + INTERVAL_MS))).toEqual(expected);
    expect(losses(net.run(3 * ROUND_MS))).toEqual(expected);
  });

  test.each(["f", "a", "ab", "afg", "cdefg"])(
    "both sides of a split miss each other, at most an interval later than they would without: %s",
    (side) => {
      const net = calmNet({ transport });
      for (const [one = "", other = ""] of pairs(side, without(side))) {
        net.cut(one, other);
        net.cut(other, one);
      }
      const expected = [...pairs(side, without(side)), ...pairs(without(side), side)].sort();
      expect(losses(net.run(DETECTION_MS + INTERVAL_MS))).toEqual(expected);
      net.heal();
      expect(losses(net.run(3 * ROUND_MS))).toEqual(expected);
      expect(net.told("peer-up")).toHaveLength(NODES.length * (NODES.length - 1) + expected.length);
      expect(sentriesIn(net)).toBe("ab");
    },
  );

  test("a cut between two quiet nodes shows within two rounds, and both speak for themselves", () => {
    const net = calmNet({ transport });
    net.cut("f", "k");
    net.cut("k", "f");
    expect(losses(net.run(2 * ROUND_MS))).toEqual(["fk", "kf"]);
    expect(sentriesIn(net.run(1_000))).toMatch(/f.*k/);
  });

  test("a node that only the sentries miss is missed by nobody else", () => {
    const net = calmNet({ transport });
    for (const sentry of "ab") net.cut("f", sentry);
    expect(losses(net.run(2 * ROUND_MS))).toEqual(["af", "bf"]);
  });

  test.each([0.05, 0.1])("nobody is lost where %f of all frames is", (loss) => {
    expect(losses(calmNet({ transport, loss }).run(15_000))).toEqual([]);
  });
});

test("what a node reads does not grow with the cluster, but for the sentries", () => {
  const readEachInterval = (count: number): number => {
    const nodes = Array.from({ length: count }, (_, i) => `n${100 + i}`);
    const net = calmNet({ nodes, transport: "unicast" }).run(6_000);
    let frames = 0;
    net.wiretap = (_, to) => {
      if (to === net.addressOf(count - 1, 0)) frames++;
    };
    net.run(50 * INTERVAL_MS);
    return frames / 50;
  };
  expect(readEachInterval(10)).toBeLessThan(3);
  expect(readEachInterval(30)).toBeLessThan(3);
});

test("the first node tells the other sentry before all, and nobody else twice", () => {
  const net = calmNet();
  const heard: string[] = [];
  net.wiretap = ({ from, isByGroup }, to) => {
    if (from.address === net.addressOf(0, 0)) heard.push(isByGroup ? "group" : to);
  };
  net.run(3 * INTERVAL_MS);
  const interval = [net.addressOf(1, 0), "group"];
  expect(heard).toEqual([...interval, ...interval, ...interval]);
});

test("the other sentry stays in step with the first, though it reads the copy for all late", () => {
  const net = calmNet();
  const sentAt = new Map<string, number>();
  let copyForAll: MessagingInput | undefined;
  net.wiretap = (frame, to) => {
    if (to !== "group") return;
    sentAt.set(frame.from.address, net.now);
    if (frame.from.address !== net.addressOf(0, 0)) return;
    copyForAll = { ...frame, isByGroup: true };
    net.deafToGroup.add("b");
  };
  net.runUntil(net.now + INTERVAL_MS, () => copyForAll !== undefined).run(30);
  net.deafToGroup.clear();
  net.input("b", copyForAll!);
  net.run(INTERVAL_MS);
  const [first, second] = [0, 1].map((index) => sentAt.get(net.addressOf(index, 0))!);
  expect(Math.abs(second! - first!)).toBeLessThan(1);
});

test.each([20, 45])("all are in step again two intervals after the first was %i ms late", (ms) => {
  const net = calmNet();
  // Its next advertisement is due in 70 ms.
  net.pause("a", 70 + ms);
  net.run(3 * INTERVAL_MS);
  const sentAt: number[] = [];
  net.wiretap = () => sentAt.push(net.now);
  net.run(INTERVAL_MS);
  expect(sentAt.length).toBeGreaterThanOrEqual(NODES.length);
  expect(Math.max(...sentAt) - Math.min(...sentAt)).toBeLessThan(5);
});

test("the DC watches all by itself, and takes the place of the second sentry", () => {
  const net = calmNet();
  net.post("h", { kind: "advertise", body: body({ dc: "h", quorate: true }) });
  expect(sentriesIn(net.run(1_000))).toBe("ah");
});

describe("a sentry that has lately been late", () => {
  function lateNet(): MessagingNet {
    const net = calmNet();
    // Its next advertisement is due in 70 ms.
    net.pause("b", 100);
    return net.run(300);
  }

  const silenceOfF = (net: MessagingNet, sentry: string): number => {
    const { at, lastHeard } = net.told("peer-down", sentry, "f")[0]!;
    return at - lastHeard;
  };

  test("follows the verdict of the other at once", () => {
    const net = lateNet();
    net.crash("f");
    expect(silenceOfF(net.run(500), "b")).toBeLessThan(DETECTION_MS + 5);
  });

  test("takes its time while the other hears the node", () => {
    const net = lateNet();
    net.cut("f", "b");
    expect(silenceOfF(net.run(500), "b")).toBeGreaterThan(DETECTION_MS + 30);
  });

  test("waits for a stalled daemon whose host answers, though the other has given it up", () => {
    const net = lateNet();
    net.post("b", { kind: "configure", config: net.config("b", { waitsForHosts: "all" }) });
    net.answeringHosts.add("f");
    net.pause("f", 220);
    expect(losses(net.run(500))).toEqual(["af"]);
  });
});

test.each([
  { waitsForHosts: "all", pauseMs: 150, missed: "f" },
  { waitsForHosts: "all", pauseMs: 250, missed: "fhijkl" },
  { waitsForHosts: "one", pauseMs: 150, missed: "fhijkl" },
] as const)(
  "nodes that a takeover holds up get an interval more, where waiting is harmless: %j",
  ({ waitsForHosts, pauseMs, missed }) => {
    const net = new MessagingNet({ nodes: NODES, hasSentries: true });
    for (const name of NODES) net.start(name, { waitsForHosts });
    net.run(3_030).crash("f");
    net.runUntil(net.now + 1_000, () => losses(net).length > 0);
    for (const name of "hijkl") net.pause(name, pauseMs);
    expect(losses(net.run(1_000)).filter(([by]) => by === "a")).toEqual(pairs("a", missed));
  },
);

test("a lost sentry is replaced by the next node", () => {
  const net = calmNet();
  net.crash("b");
  expect(sentriesIn(net.run(2_000)).replace("b", "")).toBe("ac");
});

test("quiet nodes leave a lost sentry to the other one and its helpers", () => {
  const net = calmNet();
  // From its first missing advertisement until just before it is given up.
  net.crash("b");
  net.run(75);
  const senders = new Set<string>();
  net.wiretap = ({ from }, to) => {
    if (to === net.addressOf(1, 0)) senders.add(from.address);
  };
  net.run(50);
  expect(senders.size).toBe(1 + 3);
  expect(losses(net.run(10))).toContain("ab");
});

test("a quiet node that alone misses the advertisements of a sentry asks it, and keeps it", () => {
  const net = calmNet();
  const [b, k] = [..."bk"].map((name) => net.addressOf(NODES.indexOf(name), 0));
  const sentWithin = (intervals: number): number => {
    let frames = 0;
    net.wiretap = ({ from }, to) => {
      if (from.address === k && to === b) frames++;
    };
    net.run(intervals * INTERVAL_MS);
    return frames;
  };
  // Its advertisements go there anyway, at most one more in the same time.
  const advertisements = sentWithin(2.5) + 1;
  net.cut("b", "k");
  expect(sentWithin(2.5)).toBeGreaterThan(advertisements);
  net.heal();
  expect(losses(net.run(1_000))).toEqual([]);
});

test("a node that acts on a loss is told at once, a bystander with the next advertisement", () => {
  const net = calmNet();
  for (const name of without("k")) {
    net.post(name, { kind: "advertise", body: body({ isBystander: true }) });
  }
  net.run(1_000).crash("f");
  net.run(1_000);
  const [sentry = 0, actor = 0, bystander = 0] = [..."akl"].map((name) => {
    return net.told("peer-down", name, "f")[0]?.at;
  });
  expect(actor - sentry).toBeLessThan(5);
  expect(bystander - sentry).toBeGreaterThan(5);
  expect(bystander - sentry).toBeLessThan(INTERVAL_MS);
});

test.each([
  { actors: "jk", hasSentries: true, few: "abjk" },
  { actors: "efghijk", hasSentries: true, few: "ab" },
  { actors: "jk", hasSentries: false, few: "" },
])(
  "where $actors act on a loss, $few are the few that go first",
  ({ actors, hasSentries, few }) => {
    const net = calmNet({ hasSentries });
    for (const name of without(actors)) {
      net.post(name, { kind: "advertise", body: body({ isBystander: true }) });
    }
    net.run(2 * ROUND_MS);
    expect([...`ab${actors}`].filter((name) => net.isOneOfFew(name)).join("")).toBe(few);
  },
);

test("all are sentries while a node of an earlier release is there, which misses nobody", () => {
  const net = calmNet();
  net.crash("l");
  net.run(1_000).start("l", { hasSentries: undefined as never });
  expect(sentriesIn(net.run(2 * ROUND_MS))).toBe(NODES.join(""));
  expect(net.told("peer-up", "l").slice(NODES.length - 1)).toHaveLength(NODES.length - 1);
  expect(net.told("peer-down", "l")).toEqual([]);
  net.start("l");
  expect(sentriesIn(net.run(2_000))).toBe("ab");
});

test("the guardian of a quiet node keeps all from missing it, by one frame in each round", () => {
  const net = calmNet();
  const { rounds } = net.interimFrames("f");
  expect(new Set(rounds[0]?.map(({ bytes }) => bytes)).size).toBe(1);
  const speak = interimSpeaker(net, NODES, "f");
  net.crash("f");
  speak(30);
  expect(losses(net)).toEqual([]);
  net.run(1_000);
  expect(net.told("peer-down").map(({ isCrashed }) => isCrashed)).toEqual(Array(11).fill(true));
});

test("all learn that the main loop of a quiet node hangs", () => {
  const net = calmNet();
  net.blockMain("f", true);
  const reasons = net.run(7_000).told("peer-down");
  expect(reasons.map(({ node, reason }) => `${node} ${reason}`)).toEqual(Array(11).fill("f stuck"));
});
