import { beforeEach, describe, expect, it } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { noteTakeovers, Takeovers } from "../../src/controller/peers/release-time.ts";

const INTERVAL = 100;
/** Who is left out of the view is decided within that. */
const DECIDED = 20 * INTERVAL;
const EVERYBODY = { refused: false, long: false };

let takeovers: Takeovers;
beforeEach(() => {
  takeovers = new Takeovers();
});

describe("the time that a lost node is given to let go, without fencing", () => {
  it("is an interval where nobody hears it any more", () => {
    takeovers.lost("node3", 1000, INTERVAL);
    takeovers.heard([], 1000, INTERVAL);
    expect(takeovers.awaited(1099, EVERYBODY)).toEqual(["node3"]);
    expect(takeovers.awaited(1100, EVERYBODY)).toEqual([]);
    expect(takeovers.nextDeadline()).toBe(1100);
    takeovers.expire(1100);
    expect(takeovers.nextDeadline()).toBeUndefined();
  });

  it("ends an interval after the last member has lost it too", () => {
    takeovers.lost("node3", 1000, INTERVAL);
    takeovers.heard(["node3"], 1000, INTERVAL);
    expect(takeovers.awaited(1000 + DECIDED - 1, EVERYBODY)).toEqual(["node3"]);
    takeovers.heard([], 1500, INTERVAL);
    expect(takeovers.awaited(1599, EVERYBODY)).toEqual(["node3"]);
    expect(takeovers.awaited(1600, EVERYBODY)).toEqual([]);
  });

  it("is not prolonged without end by one that is heard and lost in turns", () => {
    takeovers.lost("node3", 1000, INTERVAL);
    for (let now = 1000; now < 1000 + DECIDED; now += 2 * INTERVAL) {
      takeovers.heard(["node3"], now, INTERVAL);
      takeovers.heard([], now + 50, INTERVAL);
    }
    takeovers.heard(["node3"], 1000 + DECIDED, INTERVAL);
    expect(takeovers.awaited(1000 + DECIDED, EVERYBODY)).toEqual([]);
  });

  it("begins anew when a member hears it again after it was over", () => {
    takeovers.lost("node3", 1000, INTERVAL);
    takeovers.heard([], 1000, INTERVAL);
    takeovers.expire(1100);
    takeovers.heard(["node3"], 60_000, INTERVAL);
    expect(takeovers.awaited(60_000 + DECIDED - 1, EVERYBODY)).toEqual(["node3"]);
    expect(takeovers.awaited(60_000 + DECIDED, EVERYBODY)).toEqual([]);
  });

  it("is given to one that a member hears and this node has never met", () => {
    takeovers.heard(["node3"], 5000, INTERVAL);
    expect(takeovers.awaited(5000, { refused: false, long: true })).toEqual(["node3"]);
    expect(takeovers.nextDeadline()).toBe(5000 + DECIDED);
    takeovers.over("node3");
    expect(takeovers.awaited(5000, EVERYBODY)).toEqual([]);
  });

  it("is given to one that was never heard, whatever it may run", () => {
    takeovers.unheard("node3", 1000, 6000);
    expect(takeovers.awaited(6999, { refused: false, long: true })).toEqual(["node3"]);
    expect(takeovers.awaited(7000, EVERYBODY)).toEqual([]);
  });
});

describe("in a cluster with sentries, which may have slowed down", () => {
  it.each([
    [32, 160, 250],
    [32, 700, 700],
    [32, 60_000, 4 * 250],
    [33, 60_000, 8 * 250],
  ])("of %i nodes, one that was silent for %i ms gets %i ms", (count, silentMs, givenMs) => {
    const nodes = Array.from({ length: count }, (_, i) => `n${i}: 192.0.2.${i + 1}`);
    const { definition } = loadDefinition(
      `cluster: c\nnodes: { ${nodes.join(", ")} }\nmessaging: { advert-interval: ${INTERVAL}ms }\n`,
    );
    const now = 100_000;
    const lost = [{ node: "n3", reason: "silent", lastHeard: now - silentMs }];
    const view = { members: [], lost, elsewhere: [], quorum: { quorate: true } };
    noteTakeovers({ now, definition } as never, takeovers, view as never);
    expect(takeovers.nextDeadline()).toBe(now + givenMs);
  });
});
