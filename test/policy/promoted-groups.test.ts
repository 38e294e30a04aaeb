import { expect, test } from "vitest";
import type { PlanAction } from "../../src/model/reports/plan.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

const MEMBERS = ["x", "y"];
const STATES = ["stopped", "started", "promoted", "failed"];
const PAIRS = STATES.flatMap((x) => STATES.map((y) => [x, y]));

/** The plan for a promotable clone of a group, whose promotion scores prefer b. */
function actionsFor(states: Record<string, string[]>, extra: string): readonly PlanAction[] {
  const cluster = new SmallCluster();
  const lines = ["nodes a b", "primitive x", "primitive y", "group g x y"];
  lines.push("clone c g promotable=true", "attributes a master-x=1 master-y=1");
  lines.push("attributes b master-x=9 master-y=9", extra);
  for (const [node, pair] of Object.entries(states)) {
    for (const [index, state] of pair.entries()) {
      const id = MEMBERS[index];
      if (state === "failed") lines.push(`is ${id} started ${node}`, `failed ${id} ${node}`);
      else lines.push(`is ${id} ${state} ${node}`);
    }
  }
  for (const line of lines) cluster.line(line);
  const definition = { ...cluster.definition(), keepsPromotedGroup: true };
  return plan(definition, cluster.status(), NOW_SECONDS * 1000).actions;
}

function waitsFor(actions: readonly PlanAction[], next: PlanAction, first?: PlanAction): boolean {
  return next.after.some((id) => id === first?.id || waitsFor(actions, actions[id]!, first));
}

test.each(["standby=off", "standby=on"])(
  "a group member is demoted before it is promoted elsewhere, whatever the other member's state (%s)",
  (setting) => {
    const unordered: string[] = [];
    let moves = 0;
    for (const a of PAIRS) {
      for (const b of PAIRS) {
        const actions = actionsFor({ a, b }, `attributes a ${setting}`);
        for (const [index, id] of MEMBERS.entries()) {
          const find = (task: string, node: string) =>
            actions.find(
              (each) =>
                each.operation === task && each.node === node && each.resource?.startsWith(id),
            );
          const promote = find("promote", "b");
          if (a[index] !== "promoted" || b[index] === "promoted" || !promote) continue;
          moves++;
          if (!waitsFor(actions, promote, find("demote", "a")))
            unordered.push(`${id} with a: ${a}, b: ${b}`);
        }
      }
    }
    expect(unordered).toEqual([]);
    expect(moves).toBeGreaterThan(50);
  },
);
