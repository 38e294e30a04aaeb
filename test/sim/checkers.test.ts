import { describe, expect, test } from "vitest";
import type { AgentCommand } from "../../src/model/agents/operation.ts";
import type { FencingRecord } from "../../src/model/cluster/cib.ts";
import type { NodeObservation } from "./checkers/checker.ts";
import { LeftIsNotFenced } from "./checkers/left-is-not-fenced.ts";
import { PromotedOnce } from "./checkers/promoted-once.ts";
import { UnknownIsNotStopped } from "./checkers/unknown-is-not-stopped.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";

/* Each checker by itself: what it cries at, and what it lets pass. */

const host = (name: string, more = {}) => ({ name, ...more }) as unknown as SimulatedHost;
const a = host("a");
const b = host("b");

describe("unknown is not stopped", () => {
  const agent = { class: "ocf", provider: "paceline", type: "dummy" };
  const start = { action: "start", agent, resource: "r", params: {} } as unknown as AgentCommand;
  const record = { id: "1", target: "a", outcome: "succeeded" } as FencingRecord;
  const sees = (...fencing: FencingRecord[]) =>
    ({ cib: { fencing } }) as unknown as NodeObservation;
  const begun = () => {
    const checker = new UnknownIsNotStopped(() => true);
    expect(checker.onRun(a, start)).toBeUndefined();
    return checker;
  };

  test("a second start is caught", () => {
    expect(begun().onRun(b, start)).toContain("may still run on a");
  });

  test("that the power is off is not enough: somebody must know it", () => {
    const checker = begun();
    checker.onPowerOff(a);
    expect(checker.onRun(b, start)).toContain("may still run on a");
  });

  test("a fencing that was committed since is enough", () => {
    const checker = begun();
    checker.onPowerOff(a);
    checker.afterStep(b, sees(record));
    expect(checker.onRun(b, start)).toBeUndefined();
  });

  test("one that was committed before is not, and neither is one that failed", () => {
    const checker = begun();
    checker.afterStep(b, sees(record));
    checker.onPowerOff(a);
    checker.afterStep(b, sees(record, { ...record, id: "2", outcome: "failed" }));
    expect(checker.onRun(b, start)).toContain("may still run on a");
  });

  test.each([
    ["it has booted, and joined after the deletion of the resource", true, "b", "", false],
    ["it has booted and joined, but the resource is still defined", true, "b", "r: {}", true],
    ["only a resource with a longer name is still defined", true, "b", "r2: {}", false],
    ["it has booted, but not joined after the deletion of the resource", true, "", "", true],
    ["the resource is deleted, but the host has not booted", false, "b", "", true],
  ])("a host without a probe, if %s", (_, hasBooted, dc, text, isCaught) => {
    const follows = (dc: string, text: string) =>
      ({ dc, cib: { fencing: [], definition: { text } } }) as unknown as NodeObservation;
    const checker = new UnknownIsNotStopped(() => true);
    checker.afterStep(a, follows("b", "r: {}"));
    checker.onRun(a, start);
    if (hasBooted) checker.onPowerOff(a);
    checker.afterStep(a, follows(dc, text));
    expect(checker.onRun(b, start) !== undefined).toBe(isCaught);
  });
});

describe("promoted once", () => {
  test("two promoted instances are caught, one after the other is not", () => {
    const checker = new PromotedOnce(["s"]);
    expect(checker.onPromoted(a, "s:0", true)).toBeUndefined();
    expect(checker.onPromoted(a, "s:0", false)).toBeUndefined();
    expect(checker.onPromoted(b, "s:1", true)).toBeUndefined();
    expect(checker.onPromoted(a, "s", true)).toBe("s is promoted on a and b");
  });
});

describe("who has left is not fenced", () => {
  const off = { action: "off", target: "a" } as Parameters<LeftIsNotFenced["onDevice"]>[1];
  const judge = (known: object[], target: object) =>
    new LeftIsNotFenced().onDevice(b, off, {
      observe: () => ({ cib: { departures: known } }),
      host: () => target,
    } as unknown as SimulatedCluster);
  const left = { node: "a", incarnation: 7 };

  test("fencing it in spite of the record is caught", () => {
    expect(judge([left], { daemon: undefined, incarnation: 7 })).toContain("has left cleanly");
  });

  test("a later life, or a leave that nobody recorded, may be fenced", () => {
    expect(judge([left], { daemon: {}, incarnation: 8 })).toBeUndefined();
    expect(judge([left], { daemon: undefined, incarnation: 8 })).toBeUndefined();
    expect(judge([], { daemon: undefined, incarnation: 7 })).toBeUndefined();
  });
});
