import { expect, test } from "vitest";
import { TurnQueue, type Weight } from "../../src/io/executor/turn-queue.ts";

function noting<Mark>(begun: Mark[], mark: Mark, weight: Weight = "heavy"): () => Weight {
  return () => {
    begun.push(mark);
    return weight;
  };
}

test("one in each turn of the loop, in order, but for what was given up", async () => {
  const turns = new TurnQueue();
  const begun: string[] = [];
  const loop = async (): Promise<void> => {
    for (let i = 0; i < 6; i++) {
      await new Promise((done) => setImmediate(done));
      begun.push("turn");
    }
  };
  for (const id of [1, 2, 3, 4]) turns.add(id, noting(begun, String(id)));
  expect(turns.giveUp(3)).toBe(true);
  expect(begun).toEqual([]);
  await loop();
  expect(begun.filter((each) => each !== "turn")).toEqual(["1", "2", "4"]);
  expect(begun.join(" ")).toMatch(/1 turn 2 turn 4|1 turn 2 turn 4 turn/);
  expect(turns.giveUp(4)).toBe(false);
  turns.add(5, noting(begun, "5"));
  await loop();
  expect(begun).toContain("5");
});

test("all given up: the next one begins all the same", async () => {
  const turns = new TurnQueue();
  const begun: number[] = [];
  turns.add(1, noting(begun, 1));
  turns.giveUp(1);
  turns.add(2, noting(begun, 2));
  await new Promise((done) => setTimeout(done, 20));
  expect(begun).toEqual([2]);
});

test("what is light does not end the turn", async () => {
  const turns = new TurnQueue();
  const begun: number[] = [];
  for (const id of [1, 2, 3, 4]) turns.add(id, noting(begun, id, id < 3 ? "light" : "heavy"));
  await new Promise((done) => setImmediate(done));
  expect(begun).toEqual([1, 2, 3]);
  await new Promise((done) => setImmediate(done));
  expect(begun).toEqual([1, 2, 3, 4]);
});
