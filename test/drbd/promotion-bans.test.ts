import { expect, test } from "vitest";
import { outdatedMarkOf } from "../../src/cib/agent-records.ts";
import { emptyCib } from "../../src/cib/apply-command.ts";
import { DRBD_RECORD } from "../../src/drbd/copy-record.ts";
import { withPromotionBans } from "../../src/drbd/promotion-bans.ts";
import { RECORD_PREFIX } from "../../src/model/agents/agent-record.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "../policy/planned-cluster.ts";

const RECORD = `${RECORD_PREFIX}${DRBD_RECORD}nfs`;

/** Whether node2 is promoted while node1 is off. */
function isPromoted(value: string, isDoubtful: boolean, score: number) {
  const cluster = new SmallCluster();
  cluster.line("nodes node1 node2");
  cluster.line("primitive disk");
  cluster.line("clone disks disk promotable=true");
  cluster.line("offline node1");
  cluster.line(`attributes node2 master-disk=${score}`);
  const policy = cluster.definition();
  Object.assign(policy.resources.find((each) => each.kind === "clone")!.child, {
    agent: { class: "ocf", provider: "linbit", type: "drbd" },
    params: [{ id: "params", score: 0, values: new Map([["drbd_resource", "nfs"]]) }],
  });
  const attributes = [{ name: RECORD, value }];
  if (isDoubtful) attributes.push({ name: outdatedMarkOf(RECORD), value: "takeover" });
  const banned = withPromotionBans(policy, { ...emptyCib(), attributes });
  return plan(banned, cluster.status(), NOW_SECONDS * 1_000).summary.some(
    ({ action }) => action === "promote",
  );
}

test.each([
  ["3", false, 1_000, true],
  ["3 node2", false, 1_000, true],
  ["3 node1", false, 10_000, false],
  ["3 node1", true, 10_000, false],
  ["3 ?", false, 1_000, false],
  ["3", true, 1_000, false],
  ["3", true, 10_000, true],
])("record %j (doubtful: %s), score %i: promoted %s", (value, isDoubtful, score, expected) => {
  expect(isPromoted(value, isDoubtful, score)).toBe(expected);
});
