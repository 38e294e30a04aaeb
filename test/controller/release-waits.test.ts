import { beforeEach, describe, expect, it } from "vitest";
import { ReleaseWaits } from "../../src/controller/peers/release-waits.ts";

const INTERVAL = 100;
/** Who is left out of the view is decided within that. */
const DECIDED = 20 * INTERVAL;
const EVERYBODY = { refused: false, long: false };

let releaseWaits: ReleaseWaits;
beforeEach(() => {
  releaseWaits = new ReleaseWaits({ now: 1100 });
});

describe("the time that a lost node is given to let go, without fencing", () => {
  it("is an interval where nobody hears it any more", () => {
    releaseWaits.lost("node3", 1000, INTERVAL);
    releaseWaits.heard([], 1000, INTERVAL);
    expect(releaseWaits.awaited(1099, EVERYBODY)).toEqual(["node3"]);
    expect(releaseWaits.awaited(1100, EVERYBODY)).toEqual([]);
    expect(releaseWaits.nextDeadline()).toBe(1100);
    releaseWaits.tick();
    expect(releaseWaits.nextDeadline()).toBeUndefined();
  });

  it("ends an interval after the last member has lost it too", () => {
    releaseWaits.lost("node3", 1000, INTERVAL);
    releaseWaits.heard(["node3"], 1000, INTERVAL);
    expect(releaseWaits.awaited(1000 + DECIDED - 1, EVERYBODY)).toEqual(["node3"]);
    releaseWaits.heard([], 1500, INTERVAL);
    expect(releaseWaits.awaited(1599, EVERYBODY)).toEqual(["node3"]);
    expect(releaseWaits.awaited(1600, EVERYBODY)).toEqual([]);
  });

  it("is not prolonged without end by one that is heard and lost in turns", () => {
    releaseWaits.lost("node3", 1000, INTERVAL);
    for (let now = 1000; now < 1000 + DECIDED; now += 2 * INTERVAL) {
      releaseWaits.heard(["node3"], now, INTERVAL);
      releaseWaits.heard([], now + 50, INTERVAL);
    }
    releaseWaits.heard(["node3"], 1000 + DECIDED, INTERVAL);
    expect(releaseWaits.awaited(1000 + DECIDED, EVERYBODY)).toEqual([]);
  });

  it("begins anew when a member hears it again after it was over", () => {
    releaseWaits.lost("node3", 1000, INTERVAL);
    releaseWaits.heard([], 1000, INTERVAL);
    releaseWaits.tick();
    releaseWaits.heard(["node3"], 60_000, INTERVAL);
    expect(releaseWaits.awaited(60_000 + DECIDED - 1, EVERYBODY)).toEqual(["node3"]);
    expect(releaseWaits.awaited(60_000 + DECIDED, EVERYBODY)).toEqual([]);
  });

  it("is given to one that a member hears and this node has never met", () => {
    releaseWaits.heard(["node3"], 5000, INTERVAL);
    expect(releaseWaits.awaited(5000, { refused: false, long: true })).toEqual(["node3"]);
    expect(releaseWaits.nextDeadline()).toBe(5000 + DECIDED);
    releaseWaits.over("node3");
    expect(releaseWaits.awaited(5000, EVERYBODY)).toEqual([]);
  });

  it("is given to one that was never heard, whatever it may run", () => {
    releaseWaits.unheard("node3", 1000, 6000);
    expect(releaseWaits.awaited(6999, { refused: false, long: true })).toEqual(["node3"]);
    expect(releaseWaits.awaited(7000, EVERYBODY)).toEqual([]);
  });
});
