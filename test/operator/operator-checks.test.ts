import { describe, expect, test } from "vitest";
import { ChangeJournal } from "./change-journal.ts";
import { findMutualFencing } from "./mutual-fencing.ts";
import { OrderJudge } from "./order-judge.ts";
import { advisedCommands } from "./status-advice.ts";

describe("the journal of changes", () => {
  const journalOf = (...edits: [value: string, node: string, isAcknowledged: boolean][]) => {
    const journal = new ChangeJournal({ revision: "0" });
    for (const [value, node, isAcknowledged] of edits) {
      journal.record({ setting: "revision", value, isAcknowledged, holders: [node] });
    }
    return journal;
  };
  const allowed = (journal: ChangeJournal) =>
    ["0", "1", "2", "3"].filter((revision) => journal.findLoss({ revision }) === undefined);

  test("allows the last acknowledged value, and that of a failed command", () => {
    expect(allowed(journalOf(["1", "a", false], ["2", "a", true], ["3", "a", true]))).toEqual([
      "1",
      "3",
    ]);
  });

  test("a notice excuses only the earlier changes of the node that it names", () => {
    const journal = journalOf(["1", "a", true], ["2", "b", true]);
    journal.notice("b");
    expect(allowed(journal)).toEqual(["1", "2"]);
    journal.record({ setting: "revision", value: "3", isAcknowledged: true, holders: ["b"] });
    expect(allowed(journal)).toEqual(["3"]);
  });

  test("finds a removed override that returns", () => {
    expect(journalOf().findLoss({ revision: "0", "stop:job": "set" })).toBe(
      "stop:job is set, not absent",
    );
  });
});

describe("the order of agents", () => {
  const judgeAfter = (...runs: string[]) => {
    const judge = new OrderJudge();
    for (const run of runs) {
      const [action, resource, isRunning] = run.split(" ");
      expect(judge.begin("a", action!, resource!)).toBeUndefined();
      if (!isRunning) judge.end("a", action!, resource!);
    }
    return judge;
  };
  const READY = ["start store", "start replica", "promote replica"];

  test.each([
    [["start store …", "promote replica"], "a start db", "start store"],
    [["start store", "promote replica …"], "a start db", "promote replica"],
    [[...READY, "demote replica"], "a start db", "promote replica"],
    [READY, "b start db", "start store"],
    [[...READY, "start db …"], "b start job", "start db"],
    [[...READY, "start db", "stop db …"], "a demote replica", "stop db"],
    [[...READY, "start db"], "a stop store", "stop db"],
  ])("after %j, %s is too early", (runs, next, awaited) => {
    const [node, action, resource] = next.split(" ");
    expect(judgeAfter(...runs).begin(node!, action!, resource!)).toContain(`before ${awaited} has`);
  });

  test("a power cut undoes every start", () => {
    const judge = judgeAfter(...READY);
    judge.powerOff("a");
    expect(judge.begin("a", "start", "db")).toContain("before start store");
  });
});

test("fencings are mutual if they cross, but not if one follows the other", () => {
  const first = { by: "a", target: "b", orderedAt: 0, at: 6 };
  const answer = (orderedAt: number) => ({ by: "b", target: "a", orderedAt, at: orderedAt + 6 });
  expect(findMutualFencing([first, answer(5)])).toBe("a and b fenced each other");
  expect(findMutualFencing([first, answer(7)])).toBeUndefined();
});

test("advice is followed only where its condition is true", () => {
  const text =
    "paceline fence confirm NODE; paceline fence on b; paceline fence on c; paceline fence test a";
  const facts = { off: ["b", "c"], offByFencing: ["c"], doDevicesWork: false, preferred: "a" };
  expect(advisedCommands(text, ["a", "b", "c"], facts)).toEqual([
    "fence confirm b",
    "fence confirm c",
    "fence on c",
  ]);
});
