import { expect, test } from "vitest";
import type { NodeOptions } from "../../src/controller/contracts/node-start.ts";
import type { AgentCommand } from "../../src/model/agents/operation.ts";
import { plan } from "../../src/policy/make-plan.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import { busyHostOf, dcOf, profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

interface Recovery {
  /** The node that took over. */
  readonly on: string;
  /** How many plans were made from the loss until then. */
  readonly plans: number;
}

/** Three nodes lose the one that runs something. `standby`: a node that was put on standby a moment before. */
function recoveryFrom(standby?: string): Recovery {
  let plans = 0;
  let recovery: Recovery | undefined;
  const planner: NodeOptions["planner"] = (...input) => {
    plans += 1;
    return plan(...input);
  };
  const watch = {
    name: "watch",
    onRun: ({ name }: SimulatedHost, { action }: AgentCommand): undefined => {
      if (action === "start") recovery ??= { on: name, plans };
    },
  };
  const { cluster } = smallCluster(
    3,
    profileOf("calm", 3),
    (names) =>
      smallDefinition(names, {
        properties: "grace-period: 0",
        resources: "  r1: { agent: dummy }\n",
        fencing: "",
      }),
    { planner, moreCheckers: [watch] },
  );
  cluster.startAll();
  cluster.runFor(20_000);
  if (standby !== undefined) {
    const override = {
      id: `standby:${standby}`,
      kind: "standby",
      target: standby,
      author: "ann",
    } as const;
    dcOf(cluster).request({ method: "override-set", override }, () => {});
    cluster.runFor(50);
  }
  plans = 0;
  recovery = undefined;
  busyHostOf(cluster).powerOff();
  cluster.runUntil(() => recovery !== undefined, 5_000);
  return recovery!;
}

test("the plan for the loss of a node is there beforehand, and only as long as nothing changes", () => {
  const foreseen = recoveryFrom();
  expect(foreseen.plans).toBe(0);
  const changed = recoveryFrom(foreseen.on);
  expect(changed.on).not.toBe(foreseen.on);
  expect(changed.plans).toBeGreaterThan(0);
});
