import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { refusesPromotion, setUpDrbd, testDisks } from "./drbd-pair.ts";
import { PLANNED_WORK, shutDown, survive } from "./lab/machine-events.ts";
import { eventually } from "./lab/machine-lab.ts";

const pair = setUpDrbd();

test("the manual's failover costs no node its power", async () => {
  const before = pair.nodes.map(({ resets }) => resets);
  const first = await pair.healthy();
  if (first.name !== "node1") await survive(pair, PLANNED_WORK.standby, first);
  for (const step of [6, 7]) await pair.runManual("drbd", `${step}. `);
  const active = await pair.healthy();
  expect(active.name).toBe("node2");
  expect(pair.nodes.map(({ resets }) => resets)).toEqual(before);
  expect(await pair.paceline(active, "status")).toContain("Connected, disk UpToDate");
});

test("status shows the progress of a resynchronisation", async () => {
  const [node] = pair.nodes;
  await node.sh("drbdadm pause-sync nfs; drbdadm invalidate nfs");
  await eventually(async () => {
    expect(await pair.paceline(node, "status")).toMatch(
      /catching up \d+%, Connected, disk Inconsistent/,
    );
  });
  await node.sh("drbdadm resume-sync nfs");
  await pair.healthy();
});

test("the manual replaces a disk", async () => {
  const [node1, node2] = pair.nodes;
  await node1.sh("drbdadm detach nfs; dd if=/dev/zero of=/dev/vdb bs=1M count=32 oflag=direct");
  await pair.reports(node2, /detached its disk.*Replace a disk/);
  await pair.runManual("storage", "Replace a disk");
  expect(await pair.healthy()).toBe(node2);
});

test("node check names settings that cannot work", async () => {
  const [node] = pair.nodes;
  const checkWith = (edit: string) =>
    node.sh(`sed -i.good '${edit}' /etc/drbd.d/nfs.res
      paceline node check || echo failed
      mv /etc/drbd.d/nfs.res.good /etc/drbd.d/nfs.res`);
  await pair.paceline(node, "node standby node1 --wait 10min");
  await node.sh("mv /etc/systemd/system/{nfsdcld,fsidd}.service.d /root; systemctl daemon-reload");
  expect(await checkWith("s,paceline drbd fence-peer,/usr/lib/drbd/crm-fence-peer.sh,")).toMatch(
    /crm-fence-peer.sh needs another cluster manager.*nfsdcld would keep.*fsidd would keep.*failed/s,
  );
  await node.sh("mv /root/{nfsdcld,fsidd}.service.d /etc/systemd/system; systemctl daemon-reload");
  expect(await checkWith("s/disk { fencing/net { fencing/")).toMatch(
    /nfs.res:5.*under "disk".*failed/s,
  );
  await node.sh("sync");
  await pair.paceline(node, "node online node1");
});

test("I/O stays suspended while a lost peer cannot be fenced, and a monitor that writes does not fail", async () => {
  const primary = await pair.healthy();
  const monitor = "{ interval: 10s, timeout: 20s, params: { OCF_CHECK_LEVEL: 20 } }";
  const example = await primary.sh("cat /usr/share/doc/paceline/examples/drbd-nfs.yaml");
  const file = primary.file("yaml");
  writeFileSync(file, example.replace("fstype: ext4 }", `$&, operations: { monitor: ${monitor} }`));
  await pair.paceline(primary, `config apply ${file} --yes --wait 10min`);
  const peer = pair.peerOf(primary);
  const bmc = `10.79.0.${peer.number}/32 dev lo`;
  pair.lab.ip(`address del ${bmc}`);
  peer.cutPower();
  await pair.reports(primary, /DRBD has suspended I\/O/);
  expect(await primary.sh("journalctl -t paceline-drbd -n 1")).toContain("waiting");
  await eventually(async () => {
    const repeats = await primary.sh("journalctl -u paceline | grep -c 'nfs-files is repeated'");
    expect(Number(repeats)).toBeGreaterThanOrEqual(2);
  });
  await pair.paceline(primary, `fence confirm ${peer.name} --yes`);
  await pair.serves(primary);
  pair.lab.ip(`address add ${bmc}`);
  peer.powerOn();
  expect(await pair.healthy()).toBe(primary);
  expect((await pair.status(primary)).failures).toEqual([]);
});

test("after a forced takeover, a copy that missed writes waits for its peer", async () => {
  const primary = await pair.healthy();
  const stale = pair.peerOf(primary);
  stale.cutPower();
  pair.setSplit(true);
  await pair.serves(primary);
  primary.cutPower();
  stale.powerOn();
  await eventually(async () => expect((await pair.status(stale)).acting).toBe(stale.name));
  await pair.paceline(stale, `fence confirm ${primary.name} --yes`);
  await refusesPromotion(pair, stale, /after the forced takeover, it is unknown/);
  await expect(stale.sh("drbdadm primary nfs")).rejects.toThrow(/UpToDate/);
  pair.setSplit(false);
  primary.powerOn();
  await pair.healthy();
});

test("after a forced takeover, the copy that was ahead is promoted by choice, and has every write", async () => {
  const primary = await pair.healthy();
  const peer = pair.peerOf(primary);
  await pair.paceline(primary, `node standby ${peer.name} --wait 10min`);
  await pair.serves(primary);
  for (const node of pair.nodes) node.cutPower();
  pair.setSplit(true);
  primary.powerOn();
  await eventually(async () => expect((await pair.status(primary)).acting).toBe(primary.name));
  await pair.paceline(primary, `fence confirm ${peer.name} --yes`);
  await refusesPromotion(pair, primary, /whether an operator chose the peer/);
  await pair.paceline(primary, `resource choose-data disk ${primary.name} --accept-loss`);
  await pair.serves(primary);
  await pair.paceline(primary, `node online ${peer.name}`);
  pair.setSplit(false);
  peer.powerOn();
  await pair.healthy();
});

test("an operator continues with an outdated copy, and resolves the split brain", async () => {
  const [node1, node2] = pair.nodes;
  await pair.paceline(node1, "node standby node2 --wait 10min");
  await pair.serves(node1);
  await shutDown(node1);
  await pair.paceline(node2, "node online node2");
  await refusesPromotion(pair, node2, /choose-data disk node2 --accept-loss/);
  pair.confirmed.length = 0;
  await pair.runManual("no-primary", "Continue with an outdated copy");
  await pair.serves(node2);
  node1.powerOn();
  await pair.reports(node2, /split brain.*to keep the data of node2/);
  await pair.runManual("no-primary", "Resolve a split brain");
  expect(await pair.healthy()).toBe(node2);
});

testDisks(pair);
