# Active/passive: an application, its file system and its address run on one node and fail over together.
# Both nodes can reach the disk (SAN, iSCSI), so fencing is required. Enter your own BMCs below.
cluster: app
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }

resources:
  app-disk: { agent: ocf:heartbeat:Filesystem, params: { device: /dev/mapper/app, directory: /srv/app, fstype: ext4 } }
  app-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  app-server: { agent: systemd:tomcat }
  app: { group: [app-disk, app-ip, app-server], failback: never }

quorum: { two-node: true }
fencing:
  devices:
    bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc.pass } }
    bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc.pass } }
