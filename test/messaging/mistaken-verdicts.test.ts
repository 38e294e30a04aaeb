import { expect, test } from "vitest";
import { MessagingNet } from "./messaging-net.ts";

/** Two nodes at 100 ms, the moment after a heartbeat of `a`. A regular peer is lost after 158 ms; the bound is 361. */
function calm(): MessagingNet {
  return new MessagingNet({ nodes: ["a", "b"] }).startAll().run(5_001);
}

function lateness(net: MessagingNet): string[] {
  return net.told("note", "b").flatMap((note) => (note.event === "only-late" ? note.message : []));
}

/** How long `a` is silent until `b` gives it up. */
function patience(net: MessagingNet): number {
  net.crash("a");
  net.run(1_000);
  const { at, lastHeard } = net.told("peer-down", "b").at(-1)!;
  return at - lastHeard;
}

test("a machine that stalls every minute is given up once, and the log says why", () => {
  const net = calm();
  for (let minute = 0; minute < 5; minute++) {
    net.pause("a", 240);
    net.run(60_000);
  }
  expect(net.told("peer-down")).toHaveLength(1);
  expect(lateness(net)).toEqual([
    expect.stringMatching(
      /^a was only late: its heartbeat came after \d+ ms; for 10 min it is lost only after 361 ms\. If /,
    ),
  ]);
  expect(patience(net)).toBeCloseTo(361, -1);
});

test("ten minutes later it is given up as soon as before", () => {
  const net = calm();
  net.pause("a", 240);
  net.run(601_000);
  expect(lateness(net)).toHaveLength(1);
  expect(patience(net)).toBeLessThan(165);
});

test.each([
  [
    "a cable that is back at once",
    (net: MessagingNet) => {
      net.isolate("a");
      net.run(240);
      net.heal();
    },
  ],
  ["a stall beyond the bound", (net: MessagingNet) => net.pause("a", 2_000)],
])("%s was no mistake", (_, fault) => {
  const net = calm();
  fault(net);
  net.run(30_000);
  expect(net.told("peer-down", "b")).toHaveLength(1);
  expect(lateness(net)).toEqual([]);
  expect(patience(net)).toBeLessThan(165);
});
