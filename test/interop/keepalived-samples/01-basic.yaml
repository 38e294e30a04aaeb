# The reference definition for 01-basic.conf and 01-basic-node2.conf.
cluster: vi-1
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
properties: { no-quorum-policy: ignore }
resources:
  VI_1:
    {
      agent: vip,
      params: { ip: 10.77.0.100/24, nic: eth0, link_check: false },
      operations: { monitor: 2s },
    }
checks:
  link_eth0: { command: grep -q 1 /sys/class/net/eth0/carrier, interval: 1s, rise: 1, fall: 1 }
constraints:
  location:
    - { resource: VI_1, node: node1, score: 100 }
    - { resource: VI_1, node: node2, score: 90 }
    - { resource: VI_1, rule: link_eth0 lt 1, score: -INFINITY }
