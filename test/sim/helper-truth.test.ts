import { expect, test } from "vitest";
import { helperAnswers } from "../../src/daemon/helper-answers.ts";
import type { ControlReply } from "../../src/model/reports/control.ts";
import { isolate } from "./grace-cluster.ts";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

const RESOURCES = `  db: { agent: stateful, params: { delay: 0 }, utilization: { cpu: 2 } }
  db-set: { clone: db, meta: { promotable: true, notify: true, priority: 3 } }
  web: { agent: dummy, prefer: [node2, node3] }
  timed: { agent: dummy, params: [{ rule: "#uname eq node1", values: { fake: a } }] }
defaults: { resource: { priority: 1 } }
`;

/** `run` gives the exit code and output of a helper command on node1. */
function helpers() {
  const properties = "fencing-enabled: false, fencing-action: off";
  const { cluster } = smallCluster(3, profileOf("calm", 3), (names) =>
    smallDefinition(names, { properties, resources: RESOURCES, fencing: "" }),
  );
  cluster.startAll();
  cluster.runFor(15_000);
  const answer = helperAnswers("node1", async (request) => {
    const replies: ControlReply[] = [];
    cluster.host("node1").request(request, (reply) => replies.push(reply));
    cluster.runUntil(() => replies.length > 0, 20_000, 10);
    return replies[0]!;
  });
  const run = async (line: string) => {
    const [command = "", ...args] = line.split(" ");
    const { code, stdout } = await answer({ command, resource: "db", args });
    return `${code} ${stdout}`.trim();
  };
  return { cluster, run };
}

test("queries answer from the definition", async () => {
  const { run } = helpers();
  for (const [line, expected] of Object.entries({
    "crm_resource --resource db --meta --get-parameter notify": "0 true",
    "crm_resource -r db:1 -m -g priority": "0 3",
    "crm_resource -r web -m -g priority": "0 1",
    "crm_resource -r db -g delay": "0 0",
    "crm_resource -r db -z -g cpu": "0 2",
    "crm_resource -r db -g notify": "105",
    "crm_resource -r none -g delay": "105",
    "crm_resource -r none --clear": "105",
    "crm_attribute -Gq -n stonith-action": "0 off",
    "crm_standby -Gq -N node9": "105",
    "crm_failcount -Gq -r db -N node9": "105",
  })) {
    expect(await run(line), line).toBe(expected);
  }
});

test("an option that would be ignored fails as unsupported", async () => {
  const { run } = helpers();
  for (const line of [
    "crm_resource -r timed -g fake",
    "crm_resource -r db --cleanup --operation monitor",
    "crm_failcount -G -r db --interval 10s",
    "crm_attribute -n maintenance-mode -v true",
    "crm_attribute -n stonith-enabled -D",
    "crm_attribute -n a -i some-id -G",
    "crm_attribute -n a -l reboot -v value++",
    "attrd_updater -n a -U value+=2",
    "attrd_updater -n a -U 1 --wait=cluster",
    "crm_mon -1 --failcounts",
    "crm_mon -1 --output-as=html",
    "cibadmin -Q",
    "cibadmin -Q --xpath //node_state[@uname='node2']//nvpair[@name='a']",
  ]) {
    expect(await run(line), line).toBe("3");
  }
});

test("changes have the effect that they have in Pacemaker", async () => {
  const { cluster, run } = helpers();
  await run("attrd_updater --private --lifetime reboot --name a --update 1");
  expect(await run("attrd_updater -l reboot -n a -Q")).toBe('0 name="a" host="node1" value="1"');
  await run("crm_resource --ban -r web");
  await run("crm_standby -l reboot -v on");
  cluster.runFor(10_000);
  expect(await run("crm_resource -WQ -r web")).toBe("0 node3");
  expect(await run("crm_standby -Gq")).toBe("0 on");
  expect(await run("crm_attribute -l reboot -n standby -Gq")).toBe("0 on");
  await run("crm_standby -D");
  cluster.runFor(1_000);
  expect(await run("crm_standby -Gq")).toBe("0 off");
});

test("a node that is cut off reads settings, and does not call unknown resources stopped", async () => {
  const { cluster, run } = helpers();
  isolate(cluster, "node1");
  cluster.runFor(2_000);
  expect(await run("crm_resource -r db -m -g notify")).toBe("0 true");
  expect(await run("crm_resource -W -r web")).toBe("102");
  expect(await run("crm_mon -1")).toMatch(/web\t.*Unknown/);
});
