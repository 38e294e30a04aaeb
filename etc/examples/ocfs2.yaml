# One OCFS2 file system that both nodes mount, with a service on one of them. OCFS2 uses its own cluster stack, o2cb.
# `paceline help shared-disks` lists the preparation. Enter your own BMCs below.
cluster: common
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }

resources:
  o2cb: { agent: systemd:o2cb }
  data:
    agent: ocf:heartbeat:Filesystem
    params: { device: /dev/disk/by-id/virtio-shared, directory: /srv/data, fstype: ocfs2 }
    # The file system can block until o2cb declares a lost node dead, by default after 60 s.
    operations: { monitor: { interval: 20s, timeout: 120s }, start: { timeout: 120s }, stop: { timeout: 120s } }
  storage: { group: [o2cb, data] }
  storage-set: { clone: storage, meta: { interleave: true } }
  app: { agent: systemd:app }
  app-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  service: { group: [app, app-ip] }

constraints:
  colocation: [ { resource: service, with: storage-set } ]
  order: [ { first: storage-set, then: service } ]

quorum: { two-node: true }
fencing:
  devices:
    bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc.pass } }
    bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc.pass } }
