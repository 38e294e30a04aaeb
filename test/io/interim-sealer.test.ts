import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { InterimSealer } from "../../src/io/guardian/interim-sealer.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

function* sixtyRounds([peers, isShared]: readonly [number, boolean?]) {
  const shared = new Uint8Array();
  const round = Array.from({ length: peers }, () => {
    return { address: "10.0.0.1", port: 1, bytes: isShared ? shared : new Uint8Array() };
  });
  for (let count = 1; count <= 60; count++) yield { everyMs: 40, rounds: Array(count).fill(round) };
}

test.each<[string, [number, boolean?][], number[]]>([
  ["a small cluster has all rounds at once", [[4]], [60]],
  ["a large one has the first at once, and all later", [[32]], [8, 60]],
  ["a frame that all peers get counts once", [[32, true]], [60]],
  ["frames for earlier keys or peers do not follow the new ones", [[32], [4]], [8, 60]],
])("%s", (_, sealings, rounds) => {
  const told: number[] = [];
  const sealer = new InterimSealer((frames) => told.push(frames.rounds.length));
  for (const peers of sealings) sealer.seal(sixtyRounds(peers));
  vi.runAllTimers();
  expect(told).toEqual(rounds);
});
