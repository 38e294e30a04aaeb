import { expect, test } from "vitest";
import { GuestPair, installApp } from "./lab/guest-pair.ts";
import { takesOver, testEvents } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";
import { diskArguments } from "./lab/qemu-arguments.ts";

const pair = new GuestPair({
  address: "app-ip",
  devices: (lab) => diskArguments(lab, "shared", 256),
  readLedger: (node) => node.sh("cat /srv/data/ledger"),
});

test("the manual sets up a file system that both nodes write", async () => {
  await pair.initialize();
  // Debian starts o2cb with an init script.
  await pair.onBoth("mv /opt/systemd-sysv-generator /lib/systemd/system-generators");
  for (const node of pair.nodes) await installApp(node, "/srv/data/ledger");
  await pair.runManual("shared-disks", "One file system on all nodes");
  pair.startClient("10.77.0.100");
  await pair.healthy();
  // On OCFS2, one of two nodes that create a file at once can get EEXIST, even without O_EXCL.
  await pair.active.sh("touch /srv/data/names");
  await pair.onBoth("hostname >>/srv/data/names");
  expect(await pair.onBoth("sort /srv/data/names")).toEqual(["node1\nnode2", "node1\nnode2"]);
});

testEvents(pair);

test("node2 survives a split that it wins, although o2cb prefers node1", async () => {
  const [node1, node2] = pair.nodes;
  const { resets } = node2;
  const bmc = "10.79.0.2/32 dev lo";
  pair.lab.ip(`address del ${bmc}`);
  pair.setSplit(true);
  await takesOver(pair, node2);
  await eventually(() => pair.status(node1));
  pair.lab.ip(`address add ${bmc}`);
  pair.setSplit(false);
  await pair.healthy();
  expect(node2.resets).toBe(resets);
});

test("the file system is clean", async () => {
  await pair.paceline(pair.active, "resource stop data --wait 10min");
  expect(await pair.active.sh("fsck.ocfs2 -fn /dev/disk/by-id/virtio-shared")).toContain(
    "All passes succeeded",
  );
});
