# An NFS server on a disk that DRBD mirrors between two nodes. The file system, server, export and address
# follow the DRBD primary. Install drbd-utils, which provides the agent, and create the directories data
# and state on the file system.
#
# Fencing prevents two primaries. Enter your own BMCs below, and add this to the DRBD resource `nfs`:
#   net { fencing resource-and-stonith; }
#   handlers { fence-peer "paceline fence reboot $DRBD_PEERS --yes --unless-off && exit 7"; }
# Exit code 7 tells DRBD that the peer was fenced.
cluster: files
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }

resources:
  disk:
    agent: ocf:linbit:drbd
    params: { drbd_resource: nfs }
    operations: { monitor: [ { interval: 29s, role: Promoted }, { interval: 31s, role: Unpromoted } ] }
  disk-set: { clone: disk, meta: { promotable: true, notify: true } }
  nfs-files: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/drbd0, directory: /srv/nfs, fstype: ext4 } }
  nfs-server: { agent: ocf:heartbeat:nfsserver, params: { nfs_shared_infodir: /srv/nfs/state } }
  nfs-export: { agent: ocf:heartbeat:exportfs, params: { clientspec: 10.77.0.0/24, directory: /srv/nfs/data, fsid: "1", options: rw } }
  nfs-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  nfs: { group: [nfs-files, nfs-server, nfs-export, nfs-ip] }

constraints:
  colocation: [ { resource: nfs, with: "disk-set:Promoted" } ]
  order: [ { first: "disk-set:promote", then: "nfs:start" } ]

quorum: { two-node: true }
fencing:
  devices:
    bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc.pass } }
    bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc.pass } }
