import { expect, onTestFinished, test, vi } from "vitest";
import { inPauses } from "../../src/io/runtime/idle-work.ts";

const AT_ONCE = { beginMs: 0, sliceMs: 1, pauseMs: 0, totalMs: 10_000, load: () => 0 };

test("work is done to its end, slice by slice", async () => {
  let steps = 0;
  function* work(): Generator<undefined, void> {
    for (; steps < 50_000; steps++) yield;
  }
  inPauses(work(), AT_ONCE, (message) => expect.fail(message));
  await vi.waitUntil(() => steps === 50_000, { timeout: 10_000 });
});

test("a defect ends it and is told; nobody else is hit", async () => {
  const told: string[] = [];
  // biome-ignore lint/correctness/useYield: it fails in its first step.
  function* work(): Generator<undefined, void> {
    throw new Error("no such node");
  }
  inPauses(work(), AT_ONCE, (message) => told.push(message));
  await vi.waitUntil(() => told.length > 0, { timeout: 10_000 });
  expect(told).toEqual([expect.stringContaining("no such node")]);
});

test("it waits while the machine has more to do than processors", async () => {
  vi.useFakeTimers();
  try {
    let load = 1.5;
    let steps = 0;
    function* work(): Generator<undefined, void> {
      for (; steps < 3; steps++) yield;
    }
    inPauses(work(), { ...AT_ONCE, load: () => load }, (message) => expect.fail(message));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(steps).toBe(0);
    load = 1;
    await vi.advanceTimersByTimeAsync(60_000);
    expect(steps).toBe(3);
  } finally {
    vi.useRealTimers();
  }
});

test.each([
  { load: 2, ms: 300 },
  { load: 20, ms: 30 },
])(
  "at a lasting load of $load it begins after two minutes, and takes $ms ms a minute",
  ({ load, ms }) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "Date"], now: 0 });
    let workedMs = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => Date.now() + workedMs);
    onTestFinished(() => {
      clock.mockRestore();
      vi.useRealTimers();
    });
    function* work(): Generator<undefined, void> {
      for (;;) {
        workedMs++;
        yield;
      }
    }
    inPauses(work(), { ...AT_ONCE, load: () => load }, (message) => expect.fail(message));
    vi.advanceTimersByTime(119_999);
    expect(workedMs).toBe(0);
    vi.advanceTimersByTime(60_000);
    expect(workedMs).toBe(ms);
  },
);

test.each([
  ["until real work has been over for a moment", 200, 250],
  ["not for ever", Number.POSITIVE_INFINITY, 500],
])("it waits %s", async (_, workEndsAt, beginsAt) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const begin = performance.now();
  const begun: number[] = [];
  function* work(): Generator<undefined, void> {
    begun.push(performance.now() - begin);
    yield;
  }
  const workedAt = () => Math.min(performance.now(), begin + workEndsAt);
  inPauses(work(), { ...AT_ONCE, workedAt }, (message) => expect.fail(message));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(begun).toEqual([beginsAt]);
});
