import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { WallTime } from "../../src/core/units.ts";
import type { ClusterStatus } from "../../src/model/cluster/cluster-status.ts";
import { placementWords } from "../../src/model/text/placement-words.ts";
import { plan } from "../../src/policy/make-plan.ts";

/** Where vip goes and why, with this result of its check on each node; undefined: none yet. */
function placed(requires: string, ...results: readonly (string | undefined)[]): string {
  const { definition } = loadDefinition(`cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { no-quorum-policy: ignore }
checks: { haproxy: { command: killall -0 haproxy } }
resources:
  vip: { agent: vip, params: { ip: 10.0.0.100/24 }, prefer: [node1, node2], requires: ${requires} }
`);
  const status: ClusterStatus = {
    quorate: true,
    tickets: [],
    nodes: results.map((value, i) => ({
      ...({ name: `node${i + 1}`, member: true, daemonOnline: true, join: "member" } as const),
      attributes: new Map(value === undefined ? [] : [["haproxy", value]]),
      history: [],
    })),
  };
  const made = plan(definition!.policy, status, 1_800_000_000_000 as WallTime, { explain: true });
  return placementWords(made.placements[0]!, () => "online", undefined).join("; ");
}

test.each([
  ["haproxy", ["1", "1"], "it goes to node1: it has the highest score"],
  ["haproxy", ["0", "1"], "it goes to node2: no other node may run it"],
  ["haproxy", ["0", "0"], "no node may run it: check haproxy does not pass there"],
  ["haproxy", [undefined, "1"], "it goes to node2: no other node may run it"],
  ["{ haproxy: 20 }", ["0", "1"], "it goes to node2: it has the highest score, 30 against 20"],
  ["{ haproxy: 20 }", ["0", "0"], "it goes to node1: it has the highest score, 20 against 10"],
])("requires: %s with the results %j", (requires, results, words) => {
  expect(placed(requires, ...results)).toContain(words);
});
