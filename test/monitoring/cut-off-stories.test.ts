import { expect, test } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { withoutMinorityIncidents } from "../../src/monitoring/partition-incidents.ts";

/** A node tells that another one is lost, and that it can do nothing more. */
function story(teller: string, at: number, lost: string, lacksQuorum: boolean): TimelineEntry[] {
  const incident = `${at}-${teller}`;
  const common = { incident, origin: `${teller}/1`, ...(lacksQuorum && { lacksQuorum: true }) };
  return [
    // With two of three votes it believed to have quorum still.
    { at, phase: "fault", message: "last heartbeat", node: lost, incident, origin: `${teller}/1` },
    { at: at + 200, phase: "stable", message: "", ...common } as TimelineEntry,
  ];
}

test("of both sides of a cut those with quorum are heard", () => {
  const majority = story("node2", 1_000, "node1", false);
  const told = [...story("node1", 990, "node3", true), ...majority];
  expect(withoutMinorityIncidents(told)).toEqual(majority);
});

test("a node that the others did not miss then has lost them, and its story is the only one", () => {
  const lonely = story("node1", 990, "node3", true);
  expect(withoutMinorityIncidents(lonely)).toEqual(lonely);
  const later = [...lonely, ...story("node2", 500_000, "node1", false)];
  expect(withoutMinorityIncidents(later)).toEqual(later);
});
