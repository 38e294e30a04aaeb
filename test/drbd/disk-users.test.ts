import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { diskUsers } from "../../src/daemon/drbd/disk-users.ts";
import { drbdResources } from "../../src/drbd/drbd-resources.ts";

test("a disk's users are its direct and indirect dependents, not those of a common clone", () => {
  const { policy } = loadDefinition(`cluster: files
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
fencing: { devices: { bmc: { agent: exec, targets: [node1, node2, node3], params: { off: x, on: x, status: x } } } }
resources:
  disk: { agent: ocf:linbit:drbd, params: { drbd_resource: nfs } }
  disks: { clone: disk, meta: { promotable: true } }
  files: { agent: dummy }
  server: { agent: dummy }
  other: { agent: dummy }
  base: { agent: dummy }
  bases: { clone: base }
constraints:
  colocation:
    - { resource: files, with: "disks:Promoted" }
    - { resource: server, with: files }
    - { resource: server, with: bases }
    - { resource: other, with: bases }
`).definition!;
  expect(diskUsers(policy, drbdResources(policy)[0]!).sort()).toEqual(["disk", "files", "server"]);
});
