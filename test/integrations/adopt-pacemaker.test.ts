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

/** The import leaves out manual moves, so paceline would prefer another node. */
const CONSTRAINTS = `<constraints>
  <rsc_location id="home" rsc="site" node="node2" score="100"/>
  <rsc_location id="cli-prefer-site" rsc="site" node="node1" score="INFINITY"/>
</constraints>`;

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
  },
);

async function setUp(site: AdoptionLab): Promise<void> {
  await site.boot();
  const inContainer = "system {\n  allow_knet_handle_fallback: yes\n}\n";
  site.write("/etc/corosync/corosync.conf", corosyncConf(site.lab.nodes, 10_000) + inContainer);
  site.write(`${AGENTS}/Logged`, LOGGED_AGENT, 0o755);
  site.write("/etc/systemd/system/pclweb.service", UNIT);
  await startPacemaker(site);
  await setMaintenance(site, true);
  for (const [scope, xml] of Object.entries({ resources: RESOURCES, constraints: CONSTRAINTS })) {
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
