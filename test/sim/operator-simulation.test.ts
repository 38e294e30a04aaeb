import { describe, expect, test } from "vitest";
import type { DeviceCommand } from "../../src/fencing/fence-types.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { type OperatorRun, simulateOperator } from "./operator-simulation.ts";
import { bmcOf } from "./power-plant.ts";

const simulate = (more: Partial<OperatorRun>) =>
  simulateOperator({ seed: 3, profile: OPERATOR_PROFILES[0]!, isShort: true, ...more });

describe("a simulation with the truthful operator", { timeout: 60_000 }, () => {
  test("follows from its seed alone", () => {
    const trace = () => simulate({ traceLimit: 10_000 }).cluster.trace.lines();
    expect(trace()).toEqual(trace());
  });

  test("catches a planner that ignores constraints", () => {
    const planner: OperatorRun["planner"] = (definition, ...rest) =>
      plan({ ...definition, constraints: [] }, ...rest);
    expect(() => simulate({ planner })).toThrow(/^mandatory-orders/);
  });

  test("catches nodes that power each other off", () => {
    const prepare: OperatorRun["prepare"] = ({ power }) => {
      const off = (target: string) =>
        ({ device: bmcOf(target), action: "off", target, timeoutMs: 20_000 }) as DeviceCommand;
      power.call("node1", off("node2"), () => {});
      power.call("node2", off("node1"), () => {});
    };
    expect(() => simulate({ prepare })).toThrow(/^mutual-fencing/);
  });
});
