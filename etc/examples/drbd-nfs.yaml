# An NFS server on a disk that DRBD mirrors between two nodes. The file system, server, export and address
# follow the DRBD primary. Enter your own BMCs below.
#
# Prepare the nodes as in `paceline help drbd`, then run `paceline node check`. Without DRBD's handlers a failover
# can lose data, and without the drop-ins for nfsdcld and fsidd a stop fails.
cluster: files
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }

resources:
  disk:
    agent: ocf:linbit:drbd
    params: { drbd_resource: nfs }
    operations: { monitor: [ { interval: 29s, role: Promoted }, { interval: 31s, role: Unpromoted } ] }
  disk-set: { clone: disk, meta: { promotable: true, notify: true } }
  nfs-files: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/drbd0, directory: /srv/nfs, fstype: ext4 } }
  nfs-server:
    agent: ocf:heartbeat:nfsserver
    # With the same scope on both nodes, NFSv4 clients reclaim their locks after a failover.
    params: { nfs_shared_infodir: /srv/nfs/state, nfs_server_scope: files }
    # The agent suggests 20 s for a stop, but waits for several systemd jobs. A timeout would fence the node.
    operations: { monitor: { interval: 30s }, start: { timeout: 100s }, stop: { timeout: 100s } }
  nfs-export:
    agent: ocf:heartbeat:exportfs
    # rmtab is already on the mirror, so the monitor need not write a backup.
    params: { clientspec: 10.77.0.0/24, directory: /srv/nfs/data, fsid: "1", options: rw, rmtab_backup: none }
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
