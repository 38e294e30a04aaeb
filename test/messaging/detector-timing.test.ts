import { describe, expect, test } from "vitest";
import {
  boundOf,
  skewOf,
  suspectAfter,
  timingOf,
} from "../../src/messaging/detector/detector-timing.ts";

function timing(intervalMs: number, changes: Partial<Parameters<typeof timingOf>[0]> = {}) {
  return timingOf({
    intervalMs,
    skewMs: skewOf(100, intervalMs),
    suspectAfterMs: suspectAfter(intervalMs),
    roundTripMs: 0.5,
    peerLatenessMs: 0,
    ownLatenessMs: 0,
    lossShare: 0,
    ...changes,
  });
}

describe("on a calm network", () => {
  test.each([
    { intervalMs: 1000, suspectMs: 1250, deadMs: 1750, regularMs: 1508 },
    { intervalMs: 100, suspectMs: 125, deadMs: 175, regularMs: 158 },
    { intervalMs: 50, suspectMs: 62.5, deadMs: 87.5, regularMs: 83 },
    { intervalMs: 10, suspectMs: 13, deadMs: 19, regularMs: 19 },
  ])("at an interval of $intervalMs ms", ({ intervalMs, suspectMs, deadMs, regularMs }) => {
    expect(suspectAfter(intervalMs)).toBe(suspectMs);
    expect(timing(intervalMs).deadAfterMs).toBe(deadMs);
    const suspectAfterMs = suspectAfter(intervalMs, 1);
    expect(timing(intervalMs, { suspectAfterMs }).deadAfterMs).toBe(regularMs);
  });
});

describe("patience grows", () => {
  test.each([
    { what: "with the peer's lateness", changes: { peerLatenessMs: 20 }, deadAfterMs: 195 },
    { what: "with our own", changes: { ownLatenessMs: 20 }, deadAfterMs: 195 },
    {
      what: "with the larger of both",
      changes: { peerLatenessMs: 20, ownLatenessMs: 30 },
      deadAfterMs: 205,
    },
    { what: "with loss", changes: { lossShare: 0.2 }, deadAfterMs: 225 },
    { what: "with the round trip", changes: { roundTripMs: 30 }, deadAfterMs: 215 },
  ])("$what", ({ changes, deadAfterMs }) => {
    expect(timing(100, changes).deadAfterMs).toBeCloseTo(deadAfterMs);
  });

  test("but never beyond VRRP's bound", () => {
    const { deadAfterMs } = timing(100, { lossShare: 0.9, peerLatenessMs: 100, roundTripMs: 5000 });
    expect(deadAfterMs).toBe(boundOf(100, skewOf(100, 100)));
  });
});

test.each([
  [255, 100, 100 / 256],
  [100, 1000, 609.375],
  [0, 256, 255],
  [1e9, 256, 1],
])("the skew of priority %d at %d ms is that of RFC 9568", (priority, intervalMs, expected) => {
  expect(skewOf(priority, intervalMs)).toBeCloseTo(expected);
});
