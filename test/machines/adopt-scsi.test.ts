import { expect, test } from "vitest";
import { nvpairs } from "../support/pacemaker-lab.ts";
import { adopt, ledgerGroup, primitive, startPacemaker } from "./lab/guest-pacemaker.ts";
import { GuestPair, installApp } from "./lab/guest-pair.ts";
import { startTarget } from "./lab/iscsi-target.ts";
import { PLANNED_WORK, survive, takesOver } from "./lab/machine-events.ts";

const pair = new GuestPair({
  address: "app-ip",
  readLedger: (node) => node.sh("cat /srv/data/ledger"),
});

const keys = async () =>
  (await pair.nodes[0].sh("sg_persist -n -i -k /dev/sda")).match(/(?<=^ +0x)\w+/gm)?.sort();
let formerKeys: string[] | undefined;

test("Pacemaker runs a service on a disk with SCSI reservations", async () => {
  await Promise.all([startTarget(pair.lab), ...pair.nodes.map((node) => node.waitUntilUp())]);
  for (const node of pair.nodes) await installApp(node, "/srv/data/ledger");
  await pair.onBoth(`echo "InitiatorName=iqn.2026-01.org.example:$(hostname)" >/etc/iscsi/initiatorname.iscsi
    systemctl enable iscsid open-iscsi
    systemctl restart iscsid
    iscsiadm -m discovery -t sendtargets -p 10.78.0.3
    iscsiadm -m node -o update -n node.startup -v automatic
    systemctl restart open-iscsi
    udevadm wait /dev/sda`);
  await pair.nodes[0].sh("mkfs.ext4 /dev/sda");
  const device = primitive(
    "disk",
    "stonith:fence_scsi",
    { devices: "/dev/sda", pcmk_host_list: "node1 node2" },
    `<meta_attributes id="disk-meta">${nvpairs("disk", { provides: "unfencing" })}</meta_attributes>`,
  );
  await startPacemaker(pair, device + ledgerGroup("/dev/sda"));
  formerKeys = await keys();
  expect(formerKeys).toHaveLength(2);
});

test("the hand-over keeps the keys", async () => {
  await adopt(pair);
  expect(await keys()).toEqual(formerKeys);
});

test("a failover cuts the former owner off from the disk", async () => {
  const fenced = pair.active;
  const survivor = pair.peerOf(fenced);
  fenced.pause();
  await takesOver(pair, survivor);
  pair.setSplit(true);
  fenced.resume();
  // ext4 leaves the first sector unused.
  await expect(fenced.sh("dd if=/dev/zero of=/dev/sda count=1 oflag=direct")).rejects.toThrow(
    /dd: .*writing/,
  );
  expect(fenced.console).toContain("reservation conflict");
  fenced.cutPower();
  pair.setSplit(false);
  fenced.powerOn();
  await pair.healthy();
});

test("after a reboot of each node, only paceline runs, with the same keys", async () => {
  await survive(pair, PLANNED_WORK.reboot, pair.active);
  expect(await keys()).toEqual(formerKeys);
  expect(await pair.onBoth("pidof pacemakerd corosync || true")).toEqual(["", ""]);
});
