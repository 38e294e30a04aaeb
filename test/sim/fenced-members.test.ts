import { expect, test } from "vitest";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

const SCORES = "attributes: { master-db: 1 }";

/** All resources have `requires: quorum`, and prefer node1, whose power controller does not work. */
function withoutFencingOfNode1(resources: readonly string[], constraints = "") {
  const text = (names: readonly string[]): string =>
    `${smallDefinition(names, {
      resources: `  ${["broken: { agent: dummy, operations: { monitor: 1s } }", ...resources].join("\n  ")}\n`,
    }).replace(/(node\d): (10\.77\.0\.\d)/g, `$1: { addresses: [$2], ${SCORES} }`)}
constraints:
  location: [ { pattern: ".", node: node1, score: 100 } ]
  ${constraints}
defaults: { resource: { requires: quorum } }
`;
  const { cluster } = smallCluster(1, profileOf("calm", 3), text);
  cluster.startAll();
  cluster.runFor(5_000);
  cluster.power.setMood("bmc-node1", "fails");
  const moves: string[] = [];
  for (const { world, name } of cluster.hosts) {
    world.onRun = ({ action, resource }) => {
      if (name !== "node1" && /start|promote/.test(action)) moves.push(`${action} ${resource}`);
    };
  }
  const failStop = (): void => {
    cluster.host("node1").world.faults = (_, resource) =>
      resource === "broken" ? { kind: "fail", rc: 1 } : undefined;
    cluster.runFor(8_000);
  };
  return { cluster, moves, failStop };
}

test.each([
  ["a primitive", [], "start db"],
  ["a clone with one instance", ["all: { clone: db, meta: { clone-max: 1 } }"], "start db"],
  ["a promotable clone", ["all: { clone: db, meta: { promotable: true } }"], "promote db"],
])("%s with requires: quorum waits for the fencing of a member", (_, clone, move) => {
  const { cluster, moves, failStop } = withoutFencingOfNode1(["db: { agent: dummy }", ...clone]);
  failStop();
  expect(moves).toEqual([]);

  cluster.power.setMood("bmc-node1", "works");
  cluster.host("node1").world.faults = () => undefined;
  cluster.runUntil(() => moves.includes(move), 60_000);
  expect(moves).toContain(move);
  expect(cluster.power.cuts).toMatchObject([{ target: "node1" }]);
});

test("a resource with requires: quorum does not wait for the fencing of a lost node", () => {
  const { cluster, moves, failStop } = withoutFencingOfNode1(["db: { agent: dummy }"]);
  failStop();
  cluster.host("node1").crashDaemon();
  cluster.runFor(60_000);
  expect(moves.toSorted()).toEqual(["start broken", "start db"]);
  expect(cluster.power.cuts).toEqual([]);
});

test("an address leaves a member at once, also if it is ordered after a clone on all nodes", () => {
  const { moves, failStop } = withoutFencingOfNode1(
    [
      "ip: { agent: vip, params: { ip: 10.77.0.100/24 } }",
      "proxy: { agent: dummy }",
      "proxies: { clone: proxy }",
    ],
    "order: [ { first: proxies, then: ip } ]",
  );
  failStop();
  expect(moves).toEqual(["start ip"]);
});
