import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Logs the end of each operation. A promotion waits for the file `go`. */
const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
monitor) exit $(cat $state || echo 7) ;;
start | demote) crm_master -v 5; echo 0 >$state ;;
promote) until [ -e $HA_RSCTMP/go ]; do sleep 0.1; done; echo 8 >$state ;;
stop) rm -f $state ;;
notify) set -- $OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation $OCF_RESKEY_CRM_meta_notify_promote_uname ;;
*) exit 3 ;;
esac
echo $OCF_RESOURCE_INSTANCE $* >>$HA_RSCTMP/log
`;

const DEFINITION = `cluster: inherit
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-enabled: false, symmetric-cluster: false }
resources:
  disk: { agent: ocf:paceline:slow, operations: { promote: { timeout: 90s } } }
  disks: { clone: disk, meta: { promotable: true, notify: true, target-role: Stopped } }
  fs: { agent: ocf:paceline:slow }
  other: { agent: dummy }
constraints:
  order: [ { first: "disks:promote", then: "fs:start" } ]
  location:
    - { resource: disks, node: node3, score: 1 }
    - { resource: fs, node: node3, score: 1 }
    - { resource: other, node: node3, score: 1 }
`;

test.skipIf(lacks(NAMESPACES))(
  "a new DC waits for a promotion, and notifies of it",
  { timeout: 120_000 },
  async () => {
    const lab = new Lab({
      nodes: ["node1", "node2", "node3"],
      definition: DEFINITION,
      withAgents: true,
    });
    onTestFinished(() => lab.close());
    writeFileSync(join(lab.agentDir, "slow"), AGENT, { mode: 0o755 });
    for (const node of lab.nodes) node.start();
    await formed(lab.nodes);
    const holder = lab.node("node3");
    const log = () => readFileSync(join(holder.agentRunDir, "log"), "utf8");
    const dcDuringPromotion = (except: string) =>
      until("the promotion runs", async () => {
        const report = await holder.report();
        const isRunning = report?.transition.running.some(
          ({ operation }) => operation === "promote",
        );
        return isRunning && report?.dc !== except && (report?.dc ?? false);
      });
    await until("an idle node is the DC", async () =>
      /node[12]/.test((await holder.report())?.dc ?? ""),
    );
    await holder.paceline("resource", "start", "disks");
    const first = await dcDuringPromotion(holder.name);
    const before = log().length;
    await lab.node(first).stop();
    await dcDuringPromotion(first);
    writeFileSync(join(holder.agentRunDir, "go"), "");
    await until("fs has started", async () => log().includes("fs start"));
    expect(log().slice(before)).toBe("disk promote\ndisk post-promote node3\nfs start\n");
  },
);
