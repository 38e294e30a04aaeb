import { expect, test } from "vitest";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

const NAMES = ["node1", "node2", "node3"];
const resources = `  db: { agent: stateful }
  all: { clone: db, meta: { promotable: true, notify: true } }
`;

test("a node is notified of its own promotion although it still runs the notification of another's", () => {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () =>
    smallDefinition(NAMES, { resources }),
  );
  const setScore = (node: string, value: string): void => {
    const request = { method: "attribute", action: "set", scope: "transient" } as const;
    cluster.host(node).request({ ...request, name: "master-db", value }, () => {});
  };
  cluster.startAll();
  cluster.runFor(5_000);
  const seen: string[] = [];
  const { world } = cluster.host("node2");
  world.onRun = ({ action, env }) => {
    world.latencyMin = action === "notify" ? 3_000 : 2;
    if (action === "promote") seen.push("promote");
    if (env["OCF_RESKEY_CRM_meta_notify_type"] === "pre")
      seen.push(`notify ${env["OCF_RESKEY_CRM_meta_notify_promote_uname"]?.trim()}`);
  };
  setScore("node1", "100");
  cluster.runFor(500);
  setScore("node2", "10");
  setScore("node1", "-INFINITY");
  cluster.runFor(20_000);
  expect(seen).toEqual(["notify node1", "notify node2", "promote"]);
});

test("a node is notified of a stop although it still runs the notification of another node's stop", () => {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () =>
    smallDefinition(NAMES, { resources }),
  );
  const standby = (target: string): void => {
    const override = { id: `standby:${target}`, kind: "standby", target, author: "ann" } as const;
    cluster.host("node3").request({ method: "override-set", override }, () => {});
  };
  cluster.startAll();
  cluster.runFor(5_000);
  const seen: string[] = [];
  const { world } = cluster.host("node3");
  world.onRun = ({ action, env }) => {
    world.latencyMin = action === "notify" ? 3_000 : 2;
    if (env["OCF_RESKEY_CRM_meta_notify_type"] === "pre")
      seen.push(`${env["OCF_RESKEY_CRM_meta_notify_stop_uname"]?.trim()}`);
  };
  standby("node1");
  cluster.runFor(500);
  standby("node2");
  cluster.runFor(20_000);
  expect(seen).toEqual(["node1", "node1 node2"]);
});
