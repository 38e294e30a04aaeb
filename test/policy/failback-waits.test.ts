import { describe, expect, test } from "vitest";
import type { Failback } from "../../src/model/definition/failback.ts";
import type { Plan } from "../../src/model/reports/plan.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

const NOW = NOW_SECONDS * 1000;
const MINUTE = 60_000;

/** The plan for a cluster in which everything goes back after 5 minutes, unless it says otherwise. */
function planned(lines: readonly string[], at = NOW, before?: Plan, staysPut = false): Plan {
  const cluster = new SmallCluster();
  for (const line of lines) cluster.line(line);
  const values = new Map([["failback", "after 5min"]]);
  const definition = {
    ...cluster.definition(),
    resourceDefaults: [{ id: "defaults", score: 0, values }],
  };
  const status = { ...cluster.status(), staysPut };
  return plan(definition, status, at, { failbacks: failbacksOf(before), explain: true });
}

function failbacksOf(made: Plan | undefined): ReadonlyMap<string, Failback> {
  const found = (made?.placements ?? []).flatMap(({ resource, failback }) => {
    return failback === undefined ? [] : [[resource, failback] as const];
  });
  return new Map(found);
}

function changes({ summary }: Plan): string[] {
  return summary.map(({ action, resource, to }) => `${action} ${resource} ${to}`);
}

const AWAY = ["nodes a b c", "primitive web", "location web a 20", "is web started b"];

describe("failback: after 5min", () => {
  test("a resource waits, is planned anew when the time is over, and goes back then", () => {
    const first = planned(AWAY);
    expect(changes(first)).toEqual([]);
    expect(failbacksOf(first).get("web")).toEqual({ node: "a", since: NOW, at: NOW + 5 * MINUTE });
    expect(first.recheckAt).toBe(NOW_SECONDS + 300);
    const later = planned(AWAY, NOW + 5 * MINUTE - 1, first);
    expect(changes(later)).toEqual([]);
    expect(changes(planned(AWAY, NOW + 5 * MINUTE, later))).toEqual(["move web a"]);
  });

  test("an interruption starts the wait anew", () => {
    const first = planned(AWAY);
    const interrupted = planned([...AWAY, "offline a"], NOW + MINUTE, first);
    expect(failbacksOf(interrupted).size).toBe(0);
    const back = planned(AWAY, NOW + 2 * MINUTE, interrupted);
    expect(failbacksOf(back).get("web")?.at).toBe(NOW + 7 * MINUTE);
  });

  test("a plan by which nothing moves, as when something else is tried again, is no interruption", () => {
    const tried = planned(AWAY, NOW + MINUTE, planned(AWAY), true);
    expect(failbacksOf(planned(AWAY, NOW + 2 * MINUTE, tried)).get("web")?.since).toBe(NOW);
    const lost = planned([...AWAY, "offline a"], NOW + 3 * MINUTE, tried, true);
    expect(failbacksOf(lost).size).toBe(0);
  });

  test("a still better node does, too", () => {
    const second = [...AWAY, "location web c 10", "offline a"];
    const first = planned(second);
    expect(failbacksOf(first).get("web")?.node).toBe("c");
    const better = planned([...AWAY, "location web c 10"], NOW + MINUTE, first);
    expect(failbacksOf(better).get("web")).toMatchObject({ node: "a", since: NOW + MINUTE });
  });

  test("a clock that was set back does not lengthen it", () => {
    const first = planned(AWAY);
    const back = planned(AWAY, NOW - 60 * MINUTE, first);
    expect(failbacksOf(back).get("web")?.at).toBe(NOW - 55 * MINUTE);
  });

  test.each([
    ["its node is lost", "offline b"],
    ["its node goes to standby", "attributes b standby=on"],
    ["a ban forbids its node", "location web b -INFINITY"],
    ["it is moved by hand", "location web a INFINITY"],
  ])("it does not wait where %s", (_what, line) => {
    expect(changes(planned([...AWAY, line]))).toEqual([
      expect.stringMatching(/(start|move) web a/),
    ]);
  });

  test("what is with it waits, too, and so does a group as a whole", () => {
    const pair = [...AWAY, "primitive db", "colocation web with db", "is db started b"];
    expect(changes(planned(pair))).toEqual([]);
    const group = [
      ...["nodes a b", "primitive ip", "primitive web", "group site ip web"],
      ...["location site a 20", "is ip started b", "is web started b"],
    ];
    const first = planned(group);
    expect(changes(first)).toEqual([]);
    expect([...failbacksOf(first).keys()]).toEqual(["ip", "web"]);
    expect(changes(planned(group, NOW + 5 * MINUTE, first))).toEqual(["move ip a", "move web a"]);
  });

  test("a resource that says its own stickiness, and a clone, go by that", () => {
    const sticky = AWAY.map((line) => line.replace("primitive web", "$& resource-stickiness=5"));
    expect(changes(planned(sticky))).toEqual(["move web a"]);
    const clone = [
      ...["nodes a b", "primitive web", "clone all web clone-max=1"],
      ...["location all a 20", "is web started b"],
    ];
    expect(changes(planned(clone))).toEqual([expect.stringMatching(/ a$/)]);
  });
});
