import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { HELPERS, HelperLab, instance, WAYS } from "./helper-lab.ts";

const lab = new HelperLab();

describe.each(WAYS)("the helper commands %s", (_, isPiped) => {
  beforeEach(() => {
    if (isPiped) lab.openPipe();
  });

  test("crm_node knows the members; its own name without asking anybody", async () => {
    expect(await lab.lines("crm_node -n")).toEqual(["0 node1"]);
    expect(lab.asked).toEqual([]);
    expect(
      await lab.lines(
        "crm_node -p",
        "crm_node -q",
        "crm_node -i",
        "crm_node -l",
        "crm_node --list -p",
      ),
    ).toEqual([
      "0 node1 node2",
      "0 1",
      "0 128390202",
      "0 128390202 node1 member\n153556630 node2 member\n145167821 node3 lost",
      "0 node1 node2",
    ]);
  });

  test("crm_mon prints XML in which the agents' expressions match", async () => {
    const { out, code } = await lab.sh("crm_mon -1 --output-as=xml");
    expect(code).toBe(0);
    // redis and galera, then pgsql.
    const promoted =
      /resource.*id="db".* role="(Promoted|Master)".* active="true".* orphaned="false".* failed="false"/;
    expect(out).toMatch(promoted);
    expect(out).toMatch(/<node name="node2" .* online="true".* shutdown="false"/);
    expect(out).toMatch(/<node name="node3" .* online="false"/);
    expect(out.match(/<resource id="db" .* role="Promoted"/g)).toHaveLength(1);
    expect((await lab.sh("crm_mon -1 -X")).out).toBe(out);
    expect((await lab.sh("crm_mon -1")).out).toContain("Online: [ node1 node2 ]");
    expect((await lab.sh("crm_mon -d -h /tmp/x.html")).code).toBe(3);
  });

  test.each([
    ["promote", "Promoted", ["node2"], 'role="Promoting" active="true"'],
    ["start", "Stopped", [], 'role="Starting" active="true"'],
    ["demote", "Promoted", ["node2"], 'role="Demoting" active="true"'],
    ["stop", "Unpromoted", ["node2"], 'role="Stopping" active="true"'],
    ["monitor", "Unpromoted", ["node2"], 'nodes_running_on="1" pending="Monitoring"'],
    ["monitor", "Stopped", [], 'nodes_running_on="0"/>'],
  ])("crm_mon shows a %s under way", async (operation, role, nodes, shown) => {
    const pending = { operation, node: "node2" };
    lab.resources = [{ ...instance("db:1", role, nodes), pending }];
    const { out } = await lab.sh("crm_mon -1 --output-as=xml");
    expect(out).toContain(shown);
    expect(out).not.toContain('role="Promoted"');
    if (role === "Stopped" && operation === "monitor") expect(out).toContain('active="false"');
    else expect(out).toContain('<node name="node2" cached="true"/>');
  });

  test("cibadmin finds attributes by name, of nodes that are online where asked so", async () => {
    const query = (where: string) =>
      `cibadmin -Q --xpath "//node_state${where}//nvpair[@name='cookie']"`;
    const cut = `| grep cookie | sed -n -e 's/^.*value=.\\(.*\\)".*$/\\1/p'`;
    expect(await lab.lines(`${query("")} ${cut}`)).toEqual(["0 a&lt;b\nc"]);
    expect(await lab.lines(`${query("[@crmd='online']")} ${cut}`)).toEqual(["0 a&lt;b"]);
    expect(await lab.lines("cibadmin -V", "cibadmin -Q --xpath //x")).toEqual(["3 ", "3 "]);
  });

  test("crm_simulate -Ls tells what is still to be done", async () => {
    const { out } = await lab.sh("crm_simulate -Ls");
    expect(out).toBe("Transition Summary:\n  * start db:1 ( node2 )\n");
    expect((await lab.sh("crm_simulate -x cib.xml -S")).code).toBe(64);
  });

  test("crm_resource and crm_standby become overrides that an operator sees", async () => {
    await lab.lines(
      "crm_resource -B -r db:0 -N node1 -Q",
      "crm_resource --clear -r db",
      "crm_attribute -t nodes -N node1 -n standby -v on --lifetime=forever",
      "crm_standby -N node2 -v off",
    );
    const changes = lab.asked.filter((each) => each.method !== "status");
    expect(changes).toEqual([
      {
        method: "override-set",
        override: {
          ...{ id: "ban:db-clone:node1", kind: "ban", target: "db-clone", node: "node1" },
          author: "crm_resource of db",
        },
      },
      { method: "override-remove", ids: ["ban:db:node2"] },
      {
        method: "override-set",
        override: {
          ...{ id: "standby:node1", kind: "standby", target: "node1" },
          author: "crm_attribute of db",
        },
      },
      { method: "override-remove", ids: ["standby:node2"] },
    ]);
    expect(
      await lab.lines(
        "crm_standby -G -N node2 -q",
        "crm_resource -W -r db",
        "crm_resource --locate --resource db --quiet",
        "crm_resource --list-operations -N node1",
        "crm_failcount -G -r db -q",
        "crm_resource -Q -r db -z -g cpu",
        "crm_resource -r db -z -p cpu -v 1",
      ),
    ).toEqual([
      "0 on",
      "0 resource db is running on: node1 Promoted",
      "0 node1",
      "0 ",
      "0 INFINITY",
      "105 ",
      "3 ",
    ]);
    const pending = await lab.sh("crm_resource --list-operations -N node2");
    expect(pending.out).toContain("db:1_start_0 (node=node2, call=-1, rc=193): pending");
  });

  test.each([
    ["crm_attribute -n a -v 1 -N nowhere", 105, "there is no node nowhere"],
    ["crm_attribute -n a -v 1 -N minority", 106, "no quorum"],
    ["crm_attribute -G", 64, "which attribute?"],
    ["crm_attribute -n", 64, "needs an argument"],
    ["crm_attribute -n a --frobnicate", 64, "unknown option frobnicate"],
    ["unset OCF_RESOURCE_INSTANCE; crm_master -v 5", 64, "OCF_RESOURCE_INSTANCE is not set"],
    ["PACELINE_RUN_DIR=/nonexistent crm_master -v 5", 102, "not connected"],
  ])("%s ends with %i", async (line, code, message) => {
    const outcome = await lab.sh(line);
    expect(outcome.code).toBe(code);
    expect(outcome.err).toContain(message);
    expect(outcome.out).toBe("");
  });

  test("every helper there is can be run", async () => {
    for (const name of readdirSync(HELPERS)) {
      if (name === "pacemakerd") continue;
      expect((await lab.sh(`${name} --frobnicate`)).code, name).toBe(64);
    }
  });
});

describe("the daemon's pipe", () => {
  test("carries long answers and odd ones, and many at once", async () => {
    lab.attributes.set("node1/transient/long", `${"it's long ".repeat(20_000)}%s\n\\ end`);
    lab.attributes.set("node1/transient/short", "$(id) `id`");
    lab.openPipe();
    const query = (name: string) => lab.sh(`crm_attribute -N node1 -l reboot -q -G -n ${name}`);
    const all = await Promise.all([
      query("long"),
      ...Array.from({ length: 9 }, () => query("short")),
    ]);
    expect(all[0]?.out.trim()).toBe(lab.attributes.get("node1/transient/long"));
    expect(new Set(all.slice(1).map(({ out }) => out))).toEqual(new Set(["$(id) `id`\n"]));
    expect(readdirSync(join(lab.runDir, "helpers")).sort()).toEqual(["daemon", "request"]);
  });

  test("whoever asked a daemon that is gone learns it from the next one", async () => {
    const neverAnswer = vi.fn(() => new Promise<never>(() => undefined));
    lab.openPipe(neverAnswer);
    const asking = lab.sh("crm_attribute -N node1 -l reboot -q -G -n a");
    await vi.waitUntil(() => neverAnswer.mock.calls.length > 0, 30_000);
    lab.openPipe();
    expect(await asking).toMatchObject({ code: 102, err: "not connected\n" });
  });
});
