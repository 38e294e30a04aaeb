/** The output of drbd-utils 9.22 with the DRBD 8.4 of Linux 6.1. `words`: role, connection, disk, peer's disk. */
export function events(
  words: string,
  { replication = "Established", outOfSync = 0, suspended = "no" } = {},
) {
  const [role, connection, disk, peerDisk] = words.split(" ");
  return `exists resource name:nfs role:${role} suspended:${suspended} write-ordering:flush
exists connection name:nfs peer-node-id:0 conn-name:peer connection:${connection} role:Secondary congested:no
exists device name:nfs volume:0 minor:0 disk:${disk} size:32728 read:675 written:34170 al-writes:10 bm-writes:0 upper-pending:0 lower-pending:0 al-suspended:no blocked:no
exists peer-device name:nfs peer-node-id:0 conn-name:peer volume:0 replication:${connection === "Connected" ? replication : "Off"} peer-disk:${peerDisk} resync-suspended:no received:0 sent:0 out-of-sync:${outOfSync} pending:0 unacked:0
exists -
`;
}

export const DUMP = `# resource nfs on node1: not ignored, not stacked
# defined at /etc/drbd.d/nfs.res:1
resource nfs {
    on node1 {
        device           /dev/drbd0 minor 0;
        disk             /dev/vdb;
        meta-disk        internal;
        address          ipv4 10.78.0.1:7789;
    }
    disk {
        fencing          resource-and-stonith;
    }
    handlers {
        fence-peer       "paceline drbd fence-peer";
        unfence-peer     "paceline drbd unfence-peer";
    }
}
`;

export const RESOURCE = {
  id: "disk",
  clone: "disks",
  name: "nfs",
  configFile: "/etc/drbd.conf",
  promotesConsistent: false,
};
