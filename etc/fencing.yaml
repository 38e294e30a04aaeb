# Two nodes that share a disk. The surviving node powers the other off before it takes over.
# reference.yaml lists the remaining device options.

cluster: store

nodes:
  node1: { addresses: [10.77.0.1, 10.78.0.1] }
  node2: { addresses: [10.77.0.2, 10.78.0.2] }

# With fencing, two nodes need no third vote: two-node and wait-for-all are the default then. A node
# that boots alone waits until it has seen the other one, or until you confirm that it is off.
quorum: { two-node: true, wait-for-all: true }

properties:
  fencing-enabled: true
  fencing-timeout: 60s
  # In a split the node with the more important resources fences first (see priority below).
  priority-fencing-delay: 15s

fencing:
  devices:
    # One BMC per node, accessed with ipmitool. The password is in a separate file (mode 0600, on every
    # node), so that it is not replicated with the definition.
    node1-bmc:
      agent: ipmi
      targets: [node1]
      params:
        address: 10.79.0.1
        port: 623
        username: fence
        password-file: /etc/paceline/node1-bmc.pass
        interface: lanplus
        cipher-suite: 17
        privilege: operator
      options:
        delay-base: 0s          # fixed delay before fencing (per node: { node1: 0s, node2: 5s })
        delay-max: 2s           # upper limit of a random delay
        timeout: 40s            # for one action, retries included
        retries: 2
        action: "off"           # off or reboot
        check-interval: 1h      # time between health checks of the device
    node2-bmc:
      agent: ipmi
      targets: [node2]
      params: { address: 10.79.0.2, username: fence, password-file: /etc/paceline/node2-bmc.pass }
    # Power strips, in case a BMC fails together with its node. Any installed fence_* agent works.
    # `targets` maps each node to its outlet.
    strip-a:
      agent: fence_apc_snmp
      targets: { node1: 1, node2: 2 }
      params: { ip: 10.79.0.11, password-file: /etc/paceline/strip.pass }
    strip-b:
      agent: fence_apc_snmp
      targets: { node1: 1, node2: 2 }
      params: { ip: 10.79.0.12, password-file: /etc/paceline/strip.pass }
  # Try the BMC first. If it fails, switch off both outlets before switching either on again.
  topology:
    node1: [[node1-bmc], [strip-a, strip-b]]
    node2: [[node2-bmc], [strip-a, strip-b]]

resources:
  disk:
    agent: ocf:heartbeat:Filesystem
    params: { device: /dev/mapper/shared, directory: /srv/store, fstype: xfs }
    operations: { start: { timeout: 60s }, stop: { timeout: 60s, on-fail: fence }, monitor: 20s }
  store-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  store-server: { agent: systemd:nfs-server }
  store: { group: [disk, store-server, store-ip], meta: { priority: 10 } }
