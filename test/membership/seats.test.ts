import { describe, expect, test } from "vitest";
import type { HeardPeer } from "../../src/membership/link-matrix.ts";
import { type InheritedSeats, Seats } from "../../src/membership/seats.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const GRACE_MS = 500;
const SETTLE_MS = 600;

/** `hears` and `seats` are strings of node names. */
function peer(name: string, hears: string, seats?: string): HeardPeer {
  const mask = [...(seats ?? "")].reduce((sum, each) => sum + 2 ** NAMES.indexOf(each), 0);
  const advert = { seats: seats && mask.toString(16) };
  return { name, incarnation: 1, advert, decision: undefined, hears: new Set(hears) } as never;
}

const hasQuorum = (names: ReadonlySet<string>) => names.size >= 3;

function nodeA(support = "all", inherited?: InheritedSeats) {
  const seats = Object.assign(new Seats("a", GRACE_MS, inherited), { support });
  seats.define(NAMES);
  return {
    seats,
    admits: (peers: HeardPeer[], members = "") =>
      seats
        .admit(peers, ({ name }) => members.includes(name))
        .map(({ name }) => name)
        .join(""),
    sees: (now: number, members: HeardPeer[], heard = members) =>
      seats.update(now, members, heard, hasQuorum),
  };
}

const [B, C] = [peer("b", "acd"), peer("c", "abd")];

function holder() {
  const node = nodeA();
  node.sees(0, [B, C]);
  node.sees(SETTLE_MS, [B, C]);
  return node;
}

describe("holding seats", () => {
  test("begins after the view has had quorum for a moment, and ends with the quorum", () => {
    const { seats, sees } = nodeA();
    sees(0, [B, C]);
    expect([seats.advertised(), seats.nextDeadline()]).toEqual([undefined, SETTLE_MS]);
    sees(SETTLE_MS, [B, C]);
    expect(seats.advertised()).toBe("7");
    sees(SETTLE_MS + 1, [B]);
    expect(seats.advertised()).toBeUndefined();
  });

  test("begins later after each arrival, up to a limit", () => {
    const { seats, sees } = nodeA();
    sees(0, [B, C]);
    seats.noteArrival(100);
    expect(seats.nextDeadline()).toBe(100 + SETTLE_MS);
    seats.noteArrival(SETTLE_MS + 99);
    expect(seats.nextDeadline()).toBe(2 * SETTLE_MS);
  });

  test("begins at once when a holder admits the node", () => {
    const { seats, sees } = nodeA();
    sees(0, [peer("b", "ac", "abc"), C]);
    expect(seats.isHolder).toBe(true);
  });

  test.each(["lacking", "unknown"])("does not begin while the support is %s", (support) => {
    const { seats, sees } = nodeA(support);
    sees(0, [B, C]);
    sees(10 * SETTLE_MS, [B, C]);
    expect(seats.isHolder).toBe(false);
  });

  test("includes a member whose daemon is restarting", () => {
    const { seats, sees } = holder();
    seats.reserved = new Set("c");
    sees(2 * SETTLE_MS, [B]);
    expect(seats.advertised()).toBe("7");
  });
});

describe("admission", () => {
  test.each([
    ["has contact with all members", [B, C, peer("d", "abc")], "bcd"],
    ["does not hear a member", [B, C, peer("d", "ab")], "bc"],
    ["is not heard by a member", [B, peer("c", "ab"), peer("d", "abc")], "bc"],
  ])("of a newcomer that %s", (_title, peers, admitted) => {
    expect(holder().admits(peers, "bc")).toBe(admitted);
    expect(nodeA().admits(peers, "bc")).toBe(admitted);
    expect(nodeA("lacking").admits(peers, "bc")).toBe("bcd");
  });

  test("of two newcomers that do not reach each other takes one", () => {
    const peers = [peer("b", "acde"), peer("c", "abde"), peer("d", "abc"), peer("e", "abc")];
    expect(holder().admits(peers, "bc")).toBe("bcd");
  });

  test("waits for a restarting member, which needs no new admission itself", () => {
    const { seats, admits } = holder();
    seats.reserved = new Set("c");
    expect(admits([B, peer("d", "ab")], "b")).toBe("b");
    expect(admits([B, peer("c", "a")], "b")).toBe("bc");
  });

  test("of a restarting member needs no holder", () => {
    const { seats, admits } = nodeA();
    seats.reserved = new Set("c");
    expect(admits([B, C], "b")).toBe("bc");
  });

  test("a node without a seat forms no view with holders, and is waiting after a moment", () => {
    const { seats, admits, sees } = nodeA();
    const holders = [peer("b", "acd", "bcd"), peer("c", "abd", "bcd")];
    expect(admits(holders)).toBe("");
    sees(0, [], holders);
    expect(seats.isWaiting).toBe(false);
    sees(SETTLE_MS, [], holders);
    expect(seats.isWaiting).toBe(true);
  });
});

describe("inherited seats", () => {
  const UNTIL = 6_000;
  const D = peer("d", "ab");

  function restarted() {
    const node = nodeA("all", { names: ["a", "b", "c"], until: UNTIL });
    node.sees(0, []);
    return node;
  }

  test("are advertised before any member is heard", () => {
    expect(restarted().seats.advertised()).toBe("7");
  });

  test("keep a newcomer out until all members have joined", () => {
    const { admits, sees } = restarted();
    expect(admits([B, D])).toBe("b");
    sees(1, [B, C]);
    // c is now an ordinary member, and its loss frees its seat.
    expect(admits([B, D], "b")).toBe("bd");
  });

  test("end when their time is up", () => {
    const { seats, admits } = restarted();
    expect(seats.nextDeadline()).toBe(UNTIL);
    seats.checkInherited(UNTIL - 1, []);
    expect(admits([B, D])).toBe("b");
    seats.checkInherited(UNTIL, []);
    expect([admits([B, D]), seats.nextDeadline()]).toEqual(["bd", undefined]);
  });

  test("end when a holder has no seat for this node", () => {
    const { seats, admits, sees } = restarted();
    const holders = [peer("b", "acd", "bcd"), peer("c", "abd", "bcd")];
    seats.checkInherited(1, holders);
    expect(admits(holders)).toBe("");
    sees(1, [], holders);
    expect(seats.advertised()).toBeUndefined();
  });
});
