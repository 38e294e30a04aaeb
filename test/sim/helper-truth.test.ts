import { expect, test } from "vitest";
import { parseDocument } from "yaml";
import { helperAnswers } from "../../src/daemon/helper-answers.ts";
import type { ControlReply } from "../../src/model/reports/control.ts";
import { isolate } from "./grace-cluster.ts";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

const RESOURCES = `  db: { agent: stateful, params: { delay: 0 }, utilization: { cpu: 2 } }
  db-set: { clone: db, meta: { promotable: true, notify: true, priority: 3 } }
  web: { agent: dummy, prefer: [node2, node3] }
  timed: { agent: dummy, params: [{ rule: "#uname eq node1", values: { fake: a } }] }
defaults: { resource: { priority: 1 } }
constraints:
  location: [{ resource: web, rule: "defined reach and reach lt 1", score: -INFINITY }]
`;

/** `run` gives the exit code and output of a helper command on node1. */
function helpers(edit = (text: string) => text) {
  const properties = "fencing-enabled: false, fencing-action: off";
  const { cluster } = smallCluster(3, profileOf("calm", 3), (names) =>
    edit(smallDefinition(names, { properties, resources: RESOURCES, fencing: "" })),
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

test("deleting an attribute fails if the definition still has it", async () => {
  const { run } = helpers((text) => {
    const written = parseDocument(text);
    const addresses = [written.toJS().nodes.node1].flatMap((node) => node.addresses ?? node);
    written.setIn(["nodes", "node1"], { addresses, attributes: { "db-data": "LATEST" } });
    return written.toString();
  });
  expect(await run("crm_attribute -l forever -n db-other -v 1")).toBe("0");
  expect(await run("crm_attribute -l forever -n db-other -D")).toBe("0");
  expect(await run("crm_attribute -l forever -n db-data -D")).toBe("1");
  expect(await run("crm_attribute -l forever -n db-data -Gq")).toBe("0 LATEST");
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

test("a delayed attribute takes effect once no node has changed it for the delay", async () => {
  const { cluster, run } = helpers();
  const placeAfter = async (change: string, ms: number) => {
    expect(await run(`attrd_updater -n reach ${change}`)).toBe("0");
    cluster.runFor(ms);
    return await run("crm_resource -WQ -r web");
  };
  await placeAfter("-N node2 -B 1 -d 10s", 1_000);
  await placeAfter("-N node3 -B 1 -d 10", 1_000);

  expect(await placeAfter("-N node2 -U 0", 8_000)).toBe("0 node2");
  expect(await run("attrd_updater -n reach -N node2 -Q")).toContain('value="0"');
  expect(await placeAfter("-N node2 -U 1", 20_000)).toBe("0 node2");

  expect(await placeAfter("-N node2 -U 0", 8_000)).toBe("0 node2");
  expect(await placeAfter("-N node3 -U 0", 8_000)).toBe("0 node2");
  cluster.runFor(6_000);
  expect(await run("crm_resource -WQ -r web")).toBe("0 node1");

  // A first value is not delayed, and a deletion is.
  expect(await placeAfter("-U 0 -d 1h", 4_000)).toBe("0");
  expect(await placeAfter("-D", 20_000)).toBe("0");
  await placeAfter("--update-delay -d 0", 0);
  expect(await placeAfter("-U 1", 4_000)).toBe("0 node1");
  expect(await run("attrd_updater -n reach -U 1 -d soon")).toBe("64");
});

test("a flapping attribute does not delay another node's change indefinitely", async () => {
  const { cluster, run } = helpers();
  for (const value of [1, 0]) await run(`attrd_updater -n reach -N node2 -U ${value} -d 10s`);
  for (const value of [1, 2, 1, 2, 1]) {
    await run(`attrd_updater -n reach -U ${value} -d 10s`);
    cluster.runFor(5_000);
  }
  expect(await run("crm_resource -WQ -r web")).toBe("0 node3");
});

test("rules do not see a private attribute", async () => {
  const { cluster, run } = helpers();
  await run("attrd_updater -n reach -N node2 -U 0 --private");
  cluster.runFor(10_000);
  expect(await run("attrd_updater -n reach -N node2 -Q")).toContain('value="0"');
  expect(await run("crm_resource -WQ -r web")).toBe("0 node2");
});

test("scores, planned actions and completed operations are listed", async () => {
  const { cluster, run } = helpers();
  expect(await run("crm_simulate -L")).toBe("0 Transition Summary:");
  const operations = await run("crm_resource --list-operations -r web -N node2");
  expect(operations).toMatch(/Started: web_start_0 \(node=node2, rc=0, exec=\d+ms\): complete/);
  expect(operations).not.toMatch(/db|node[13]|pending/);
  expect(await run("crm_resource --list-operations -N node9")).toBe("105");

  await run("crm_resource --ban -r web");
  const plan = await run("crm_simulate -Ls");
  expect(plan).toContain("web allocation score on node2: -INFINITY\n");
  expect(plan).toMatch(/Summary:[\s\S]*\* (move|start) web \(.* node3 \)/);
  cluster.runFor(10_000);
  expect(await run("crm_simulate -L")).toBe("0 Transition Summary:");
});

test.each(["node1", "node2"])("a deleted attribute of %s has an empty value", async (node) => {
  const { cluster, run } = helpers();
  const queryAfter = async (change: string) => {
    expect(await run(`attrd_updater -n a -N ${node} ${change}`)).toBe("0");
    cluster.runFor(2_000);
    return await run(`attrd_updater -n a -N ${node} -Q`);
  };
  expect(await run(`attrd_updater -n a -N ${node} -Q`)).toBe("105");
  await queryAfter("-U 1");
  expect(await queryAfter("-D")).toBe(`0 name="a" host="${node}" value=""`);
  expect(await run(`crm_attribute -l reboot -n a -N ${node} -G`)).toBe("105");
  expect(await queryAfter("-U 2")).toContain('value="2"');
});

test("the utilization updates of VirtualDomain succeed only if the definition agrees", async () => {
  const { run } = helpers();
  for (const [line, expected] of Object.entries({
    "crm_resource -r db -z -p cpu -v 2": "0",
    "crm_resource -r db -z -p cpu -v 4": "3",
    "crm_resource -r db -z -p cpu": "64",
    "crm_resource --resource=db --utilization --delete-parameter=hv_memory": "0",
    "crm_resource --resource=db --utilization --delete-parameter=cpu": "3",
    "crm_resource -r none -z -d cpu": "105",
  })) {
    expect(await run(line), line).toBe(expected);
  }
});
