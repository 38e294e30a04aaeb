import { expect, test } from "vitest";
import { Bench, optionsOf, three } from "./raft-bench.ts";

/** The only intact node of three, after both peers have answered from new disks. */
function survivor(leader: string): Bench {
  const voters = three.map(({ name }) => ({ name, weight: 2, disk: name }));
  const bench = new Bench(optionsOf("a"), {
    hard: { term: 3, vote: undefined, disk: "a", commit: 1 },
    snapshot: undefined,
    entries: [{ kind: "voters", index: 1, term: 3, voters, founding: "old" }],
  });
  bench.hear("b", "c");
  const reply = { kind: "pre-vote-reply", term: 1, granted: false, lastIndex: 0, lastTerm: 0 };
  for (const name of ["b", "c"]) bench.receive(name, { ...reply, disk: "new", leader });
  return bench;
}

function leads(bench: Bench): boolean {
  bench.now += 5_000;
  bench.step({ kind: "tick" });
  bench.sync();
  return bench.raft.role === "leader";
}

test("the only intact node leads peers that have lost their disks", () => {
  expect(leads(survivor(""))).toBe(true);
});

test("it does not lead if they have elected a leader of their own", () => {
  expect(leads(survivor("b"))).toBe(false);
});

test("it does not lead if they found a cluster after their answer, as release 0.2 does", () => {
  const bench = survivor("");
  const heartbeat = { kind: "append", term: 1, prevIndex: 1, prevTerm: 1, entries: [], commit: 1 };
  bench.receive("b", { ...heartbeat, founding: "new", counted: false, sentAt: 0 });
  expect(leads(bench)).toBe(false);
});
