import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { NodeInput } from "../../src/controller/contracts/node-io.ts";
import { Driver, type World } from "../../src/daemon/driver.ts";
import type { PeerEvent } from "../../src/model/cluster/peer.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const REPORT: NodeInput = { kind: "peer", event: { kind: "self-paused", ms: 1, at: 0 } };

/** A machine that names its deadline at 100 ms only until that has passed, and needs 30 ms for a report. */
function driven() {
  const clock = { now: 0 };
  const taken: NodeInput[] = [];
  const machine = {
    step: (_: number, input: NodeInput) => {
      if (input.kind !== "clock") taken.push(input);
      if (input.kind === "peer") clock.now += 30;
      return [];
    },
    nextDeadline: () => (clock.now < 100 ? 100 : undefined),
  };
  const world = { now: () => clock.now, wall: () => 0, messaging: () => {} };
  return { clock, taken, driver: new Driver(machine, world as unknown as World) };
}

test("a deadline that passes during another input gets its tick", () => {
  const { taken, driver } = driven();
  for (let i = 0; i < 4; i++) driver.push(REPORT);
  vi.advanceTimersByTime(200);
  expect(taken.at(-1)?.kind).toBe("tick");
});

test("reports wait for the end of the turn, and a tick behind them says how far peers were heard", () => {
  const { clock, taken, driver } = driven();
  driver.push(REPORT);
  vi.advanceTimersByTime(1);
  clock.now = 100;
  vi.advanceTimersToNextTimer();
  driver.pushSoon([REPORT]);
  expect(taken).toHaveLength(1);
  vi.advanceTimersByTime(10);
  expect(taken).toEqual([REPORT, REPORT, { kind: "tick", heardUntil: 100 }]);
});

test("a long queue is taken in turns, between which other callbacks run", () => {
  const { taken, driver } = driven();
  driver.pushSoon([REPORT, REPORT, REPORT]);
  let takenBefore = 0;
  setImmediate(() => {
    takenBefore = taken.length;
  });
  vi.advanceTimersByTime(10);
  expect([takenBefore, taken.length]).toEqual([1, 3]);
});

test("inputs that come in a row, each to an empty queue, are taken in turns too", () => {
  const { taken, driver } = driven();
  for (let i = 0; i < 3; i++) driver.push(REPORT);
  expect(taken).toHaveLength(1);
  vi.advanceTimersByTime(10);
  expect(taken).toHaveLength(3);
});

const peer = (event: PeerEvent): NodeInput => ({ kind: "peer", event });
const link = (node: string, up: boolean) => ({ kind: "link", node, link: 0, up, at: 0 }) as const;
const down = (node: string, reason: "silent" | "left" | "restarted" | "stuck" = "silent") =>
  ({ kind: "peer-down", node, incarnation: 1, reason, lastHeard: 0, at: 0 }) as const;

test("losses that wait in a row are taken as one, though they were told one by one", () => {
  const { taken, driver } = driven();
  const events = ["a", "b", "c"].flatMap((node) => [link(node, false), down(node)]);
  for (const event of events) driver.pushSoon([peer(event)]);
  driver.pushSoon([REPORT, peer(down("d"))]);
  vi.advanceTimersByTime(10);
  expect(taken).toEqual([{ kind: "losses", events }, REPORT, peer(down("d"))]);
});

test.for<[string, PeerEvent[]]>([
  ["a single loss with its link", [link("a", false), down("a")]],
  ["losses with a link that works again between them", [down("a"), link("b", true), down("c")]],
  ["goodbyes", [down("a", "left"), down("b", "left")]],
  ["a loss, a restart and a hang", [down("a"), down("b", "restarted"), down("c", "stuck")]],
])("taken one by one: %s", ([, events]) => {
  const { taken, driver } = driven();
  driver.pushSoon(events.map(peer));
  vi.advanceTimersByTime(10);
  expect(taken).toEqual(events.map(peer));
});
