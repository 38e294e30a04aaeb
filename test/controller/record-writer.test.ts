import { expect, test } from "vitest";
import { emptyCib } from "../../src/cib/apply-command.ts";
import { RECORDS } from "../../src/cib/records.ts";
import { EventQueue } from "../../src/controller/contracts/node-events.ts";
import { RecordWriter } from "../../src/controller/contracts/record-writer.ts";

function bench(): { writer: RecordWriter; events: EventQueue; take: () => unknown[] } {
  const events = new EventQueue(1);
  const cib = { ...emptyCib(), attributes: [{ node: "a", name: "#watchdog", value: "5000" }] };
  const take = (): unknown[] => {
    const event = events.next();
    return event === undefined || event.to === "rule" ? [] : [event.input, ...take()];
  };
  return { writer: new RecordWriter({ cib, events }), events, take };
}

test("a record has one open write at most, and none for its present value", () => {
  const { writer, events, take } = bench();
  writer.write(RECORDS.watchdog, "a", 5_000);
  expect(take()).toEqual([]);
  writer.write(RECORDS.watchdog, "a", 0);
  writer.write(RECORDS.watchdog, "a", 1_000);
  writer.write(RECORDS.watchdog, "b", 0);
  expect(take()).toMatchObject([
    { id: "1-1", command: { node: "a", value: "0" } },
    { command: { node: "b" } },
  ]);
  events.decided("1-1", { ok: false, code: "NOT_COMMITTED", message: "" });
  writer.write(RECORDS.watchdog, "a", 1_000);
  expect(take()).toMatchObject([{ command: { node: "a", value: "1000" } }]);
});

test("an open write does not hold up a proposal that is made only once", () => {
  const { writer, take } = bench();
  writer.write(RECORDS.watchdog, "a", 1_000);
  writer.propose(RECORDS.watchdog, "a", 0);
  expect(take()).toMatchObject([{ command: { value: "1000" } }, { command: { value: "0" } }]);
});

test("a transient record is published once, and again after it was withdrawn", () => {
  const { writer } = bench();
  const publish = (isSet: boolean): boolean => writer.publish(RECORDS.unadmitted, isSet);
  expect([publish(false), publish(true), publish(true)]).toEqual([false, true, false]);
  writer.withdraw(RECORDS.unadmitted);
  expect(publish(true)).toBe(true);
});

test("an enforced record is set again if the node's attributes lack it", () => {
  const { writer, take } = bench();
  writer.enforce(RECORDS.diskTrouble, "full", {});
  writer.enforce(RECORDS.diskTrouble, "full", { "#disk-trouble": "full" });
  expect(take()).toHaveLength(1);
  writer.enforce(RECORDS.diskTrouble, "full", {});
  expect(take()).toEqual([{ kind: "set-attribute", name: "#disk-trouble", value: "full" }]);
});
