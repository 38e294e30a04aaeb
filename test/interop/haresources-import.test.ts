import { expect, test } from "vitest";
import { importHaresourcesCommand } from "../../src/cli/import/import-text.ts";
import { ADDRESSES, imported } from "./import-trial.ts";
import { inputFiles } from "./input-files.ts";

const { file } = inputFiles();

test("a haresources becomes groups at home on their nodes, with the ha.cf beside it", async () => {
  file("ha.cf", "auto_failback off\nnode Node1 node2\nping 10.0.0.254\nserial /dev/ttyS0\n");
  const text = `# the shop
Node1 10.0.0.100/24/eth0 drbddisk::r0 \\
      Filesystem::/dev/drbd0::/srv::ext4 nginx
node2 IPaddr::10.0.0.101
`;
  const found = await imported(importHaresourcesCommand, file("haresources", text), ADDRESSES);
  expect(found).toContain(
    "vip: { agent: ocf:heartbeat:IPaddr2, params: { ip: 10.0.0.100, cidr_netmask: 24, nic: eth0 }",
  );
  expect(found).toContain("drbddisk: { agent: heartbeat:drbddisk, params: { 1: r0 }");
  expect(found).toContain("params: { device: /dev/drbd0, directory: /srv, fstype: ext4 }");
  expect(found).toContain("nginx: { agent: systemd:nginx");
  expect(found).toContain("node1-services: { group: [ vip, drbddisk, filesystem, nginx ] }");
  expect(found).toContain("{ id: vip-2-on-node2, resource: vip-2, node: node2, score: 100 }");
  expect(found).toContain("resource-stickiness: 1000");
  expect(found).toContain("uplink: { ping: [ 10.0.0.254 ] }");
  expect(found).toContain("# - ha.cf, line 4: serial /dev/ttyS0 is left out");
});

test("a host that the ha.cf does not have becomes no node", async () => {
  file("typing/ha.cf", "node node1\nnode node2\n");
  const path = file("typing/haresources", "nodel 10.0.0.100 nginx\n");
  const found = await imported(importHaresourcesCommand, path, ADDRESSES);
  expect(found).toContain(
    "# - line 1: nodel is not a node of the ha.cf: its resources prefer none",
  );
  expect(found).not.toContain("nodel:");
  expect(found).not.toContain("constraints:");
});
