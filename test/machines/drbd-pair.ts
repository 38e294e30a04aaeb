import { expect, test } from "vitest";
import { Guest } from "./lab/guest.ts";
import { GuestPair, installApp } from "./lab/guest-pair.ts";
import type { MachineEvent } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";
import { diskArguments } from "./lab/qemu-arguments.ts";

/** Defines the first test of a file. A third guest keeps one file open over NFS, and stops at the first I/O error. */
export function setUpDrbd(): GuestPair {
  const pair = new GuestPair({
    address: "nfs-ip",
    devices: (lab, number) => diskArguments(lab, `mirror${number}`, 32),
    readLedger: (node) => node.sh("cat /srv/nfs/data/ledger"),
  });
  test("the manual leads from two empty disks to NFS", async () => {
    const client = new Guest(pair.lab, 3, [], 1);
    await Promise.all([client.waitUntilUp(), pair.initialize()]);
    // By default, a resynchronisation starts at 250 KiB/s.
    const commonSettings = "disk { c-plan-ahead 0; resync-rate 20M; }";
    await pair.onBoth(
      `echo 'global { usage-count yes; } common { ${commonSettings} }' >/etc/drbd.d/global_common.conf`,
    );
    // Its package starts it.
    await pair.onBoth("systemctl start nfs-server");
    for (const step of [1, 2, 3, 4, 5]) await pair.runManual("drbd", `${step}. `, client);
    await installApp(client, "/mnt/ledger");
    await client.sh("systemctl start app");
    pair.startClient("10.77.0.3");
    await pair.healthy();
  });
  return pair;
}

/** Cuts only the replication link, and waits until the primary has confirmed writes alone. */
export async function cutReplication(pair: GuestPair, primary: Guest): Promise<void> {
  const before = pair.nodes.map(({ resets }) => resets);
  pair.setSplit(true, ["eth1"]);
  await pair.reports(
    primary,
    /disconnected, and this copy is outdated → repair the replication link/,
  );
  await pair.serves(primary);
  expect(pair.nodes.map(({ resets }) => resets)).toEqual(before);
}

/** Waits until the survivor has settled without a primary, and says why. */
export async function refusesPromotion(
  pair: GuestPair,
  survivor: Guest,
  reason: RegExp,
): Promise<void> {
  await eventually(async () => {
    expect((await pair.status(survivor)).transition.state).toBe("idle");
    expect(await pair.paceline(survivor, "explain nfs")).toMatch(reason);
  });
  expect(await survivor.sh("drbdadm role nfs")).toBe("Secondary/Unknown");
}

export const loseLinkThenPrimary: MachineEvent = async (pair, primary, secondary) => {
  await cutReplication(pair, primary);
  const from = secondary.console.length;
  primary.cutPower();
  pair.setSplit(true);
  await refusesPromotion(
    pair,
    secondary,
    new RegExp(`outdated, because ${primary.name} continued`),
  );
  expect(secondary.console.slice(from)).not.toContain("role( Secondary -> Primary )");
  pair.setSplit(false);
  primary.powerOn();
};

/** Defines the last test of a file. */
export function testDisks(pair: GuestPair): void {
  test("both copies are equal, and fsck is clean", async () => {
    await pair.paceline(await pair.healthy(), "resource stop nfs --wait 10min");
    // DRBD's metadata follows the data.
    const [first, second] = await pair.onBoth(`size=$(($(cat /sys/block/drbd0/size) * 512))
      dd if=/dev/vdb of=/tmp/copy bs=1M count=$size iflag=direct,count_bytes status=none
      e2fsck -fn /tmp/copy; cksum /tmp/copy`);
    expect(first).toContain("Pass 5");
    expect(second).toBe(first);
  });
}
