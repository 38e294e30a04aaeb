import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { addressPrimitive, corosyncConf, nvpairs } from "../support/pacemaker-lab.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";
import { ACTIONS, AdoptionLab, LONG_MS, PACELINE, printGap, reportOf } from "./adoption-lab.ts";

const VIP = "10.77.0.100";
const AGENTS = "/usr/lib/ocf/resource.d/pacemaker";

const LOGGED_AGENT = `#!/bin/sh
case $1 in start | stop | promote | demote) echo "db $1" >>${ACTIONS} ;; esac; exec ${AGENTS}/Stateful "$@"
`;

const UNIT = `[Service]
ExecStartPre=/bin/sh -c 'echo web start >>${ACTIONS}'
ExecStart=/bin/sleep infinity
ExecStopPost=/bin/sh -c 'echo web stop >>${ACTIONS}'
`;

const RESOURCES = `<resources>
  <primitive id="power" class="stonith" type="fence_dummy">
    <instance_attributes id="power-ia">${nvpairs("power", { pcmk_host_list: "node1 node2 node3" })}</instance_attributes>
  </primitive>
  <group id="site">${addressPrimitive(VIP)}<primitive id="web" class="systemd" type="pclweb"/></group>
  <clone id="dbs">
    <meta_attributes id="dbs-ma">${nvpairs("dbs", { promotable: "true" })}</meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Logged"><operations>
      <op id="db-1" name="monitor" interval="10s" role="Promoted"/>
      <op id="db-2" name="monitor" interval="11s" role="Unpromoted"/>
    </operations></primitive>
  </clone>
</resources>`;

/** Without the manual move, paceline would prefer another node. */
const CONSTRAINTS = `<constraints>
  <rsc_location id="home" rsc="site" node="node2" score="100"/>
  <rsc_location id="cli-prefer-site" rsc="site" node="node1" score="INFINITY"/>
</constraints>`;

/** Records the values that an agent reads when it starts. */
const READING_AGENT = `#!/bin/sh
[ "$1" != start ] || echo "reader $(crm_node -i) $(crm_attribute -t crm_config -s replication -n reader_REPL_INFO -Gq)" >>${ACTIONS}
exec ${AGENTS}/Dummy "$@"
`;

/** Without an order, the quick stop of the database would end first. */
const stoppingUnit = (name: string, seconds: number) => `[Service]
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c 'sleep ${seconds}; echo ${name} stopped >>${ACTIONS}'
`;

const STACK = {
  resources: RESOURCES.replace(
    '<primitive id="web" class="systemd" type="pclweb"/>',
    `<primitive id="reader" class="ocf" provider="pacemaker" type="Reading"/>
    <primitive id="store" class="systemd" type="pclstore"/><primitive id="app" class="systemd" type="pclapp"/>`,
  ),
  constraints: `<constraints>
    <rsc_location id="home" rsc="site" node="node1" score="200"/>
    <rsc_location id="next" rsc="site" node="node2" score="100"/>
  </constraints>`,
};

describe.skipIf(lacks(CONTAINERS, "corosync", "pacemakerd", "fence_dummy"))(
  "adopting Pacemaker",
  () => {
    test("restarts and fences nothing, in either direction", { timeout: 900_000 }, async () => {
      const site = new AdoptionLab(["node1", "node2", "node3"]);
      onTestFinished(() => site.close());
      const first = site.hosts[0]!;
      await setUp(site);
      const client = await site.client(VIP, "node1");
      const changes = await site.watchAddresses();
      const before = site.actions();

      // The holder runs alone for a while, without quorum, and takes the way back from there.
      const alone = await first.run(PACELINE, "adopt", "--yes", "--timeout", "20s");
      expect(alone.stderr).toContain("for paceline on node2, node3");
      await first.must("systemctl", "disable", "--now", "paceline");
      expect([changes(), site.actions()]).toEqual([[], before]);
      const outputs = await site.adopt();
      await printGap("from Pacemaker", client);
      expect(outputs[0]).toMatch(/db +Promoted +node\d/);
      const report = await reportOf(first);
      expect(report.resources.filter(({ managed, nodes }) => !managed || !nodes[0])).toEqual([]);
      expect(report.overrides).toMatchObject([{ kind: "migrate", target: "site", node: "node1" }]);
      expect(report.fencing).toMatchObject({ enabled: true, history: [] });
      for (const unit of ["pacemaker", "corosync"]) {
        expect(await site.unitStates(unit)).toEqual(new Set(["inactive", "disabled"]));
      }
      expect([changes(), site.actions()]).toEqual([[], before]);

      await site.stopPaceline();
      await startPacemaker(site);
      await untilShown(site, /Promoted/);
      await setMaintenance(site, false);
      await printGap("back to Pacemaker", client);
      expect(await first.must("crm_mon", "-1")).not.toMatch(/unmanaged|maintenance|Failed/);
      expect([changes(), site.actions()]).toEqual([[], before]);
    });

    test("its state still holds at a reboot and a failover", { timeout: 900_000 }, async () => {
      const site = new AdoptionLab(["node1", "node2", "node3"]);
      onTestFinished(() => site.close());
      const [first, second] = [site.hosts[0]!, site.hosts[1]!];
      await setUp(site, STACK);
      await first.must("crm_resource", "--ban", "-r", "site", "-N", "node2", "--lifetime", "P1D");
      await first.must(
        ..."crm_attribute -t crm_config -s replication -n reader_REPL_INFO -v bin.7".split(" "),
      );
      await second.must("crm_standby", "--lifetime", "reboot", "--update", "on");
      await first.must("crm_resource", "--wait");
      site.write(ACTIONS, "");

      await site.adopt();
      expect(site.actions()).toEqual(["", "", ""]);
      const { overrides } = await reportOf(first);
      expect(overrides.toSorted((a, b) => a.id.localeCompare(b.id))).toMatchObject([
        { id: "ban:site:node2", expires: expect.any(Number) },
        { id: "standby:node2" },
      ]);
      await first.must(PACELINE, "node", "online", "node2", "--wait");

      await first.powerOff();
      expect(site.actions()[0]!.match(/\w+ stopped/g)).toEqual(["app stopped", "store stopped"]);
      await site.untilHeld(VIP, "node3");
      await second.must(PACELINE, "wait");
      expect(site.actions()[2]).toContain("reader 3 bin.7\n");

      await first.powerOn();
      await site.untilHeld(VIP, "node1");
      expect(await first.must("systemctl", "is-active", "pcldisks")).toBe("active\n");
      expect(await site.unitStates("pacemaker")).toEqual(new Set(["inactive", "disabled"]));
      expect((await reportOf(first)).fencing).toMatchObject({ enabled: true, history: [] });
    });
  },
);

async function setUp(
  site: AdoptionLab,
  cib = { resources: RESOURCES, constraints: CONSTRAINTS },
): Promise<void> {
  await site.boot();
  const inContainer = "system {\n  allow_knet_handle_fallback: yes\n}\n";
  const conf = corosyncConf(site.lab.nodes, 10_000).replaceAll("10.77.0.", "ring");
  site.write(
    "/etc/hosts",
    "127.0.0.1 localhost\n10.77.0.1 ring1\n10.77.0.2 ring2\n10.77.0.3 ring3\n",
  );
  site.write("/etc/corosync/corosync.conf", conf + inContainer);
  site.write(`${AGENTS}/Reading`, READING_AGENT, 0o755);
  site.write("/etc/systemd/system/pclstore.service", stoppingUnit("store", 0));
  site.write("/etc/systemd/system/pclapp.service", stoppingUnit("app", 2));
  site.write("/etc/systemd/system/pcldisks.service", "[Service]\nExecStart=/bin/sleep infinity\n");
  await site.everywhere("mkdir", "/etc/systemd/system/pacemaker.service.d");
  site.write(
    "/etc/systemd/system/pacemaker.service.d/disks.conf",
    "[Unit]\nRequires=pcldisks.service\n",
  );
  site.write(`${AGENTS}/Logged`, LOGGED_AGENT, 0o755);
  site.write("/etc/systemd/system/pclweb.service", UNIT);
  await startPacemaker(site);
  await setMaintenance(site, true);
  for (const [scope, xml] of Object.entries(cib)) {
    await site.hosts[0]!.must("cibadmin", "--replace", "--scope", scope, "--xml-text", xml);
  }
  await setMaintenance(site, false);
  await untilShown(site, /Promoted: \[/);
}

async function startPacemaker(site: AdoptionLab): Promise<void> {
  await site.everywhere("systemctl", "enable", "--now", "corosync", "pacemaker");
  await untilShown(site, /Online: \[ node1 node2 node3 \]/);
}

async function untilShown({ hosts: [first] }: AdoptionLab, pattern: RegExp): Promise<void> {
  const isShown = async () => pattern.test((await first!.run("crm_mon", "-1")).stdout);
  await until(`crm_mon shows ${pattern}`, isShown, LONG_MS);
}

async function setMaintenance({ hosts: [first] }: AdoptionLab, isOn: boolean): Promise<void> {
  await first!.must("crm_resource", "--wait");
  await first!.must("crm_attribute", "--name", "maintenance-mode", "--update", String(isOn));
  await first!.must("crm_resource", "--wait");
}
