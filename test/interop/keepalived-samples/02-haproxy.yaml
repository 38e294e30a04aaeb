# The reference definition for 02-haproxy.conf and 02-haproxy-node2.conf.
cluster: vi-1
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
properties: { no-quorum-policy: ignore }
resources:
  VI_1:
    {
      agent: vip,
      params: { ip: 10.77.0.100/32, nic: eth0, link_check: false, label: vip },
      operations: { monitor: 2s },
    }
checks:
  link_eth0: { command: grep -q 1 /sys/class/net/eth0/carrier, interval: 1s, rise: 1, fall: 1 }
  chk_haproxy: { command: /usr/bin/killall -0 haproxy, interval: 2s, rise: 1, fall: 1 }
constraints:
  location:
    - { resource: VI_1, node: node1, score: 101 }
    - { resource: VI_1, node: node2, score: 100 }
    - { resource: VI_1, rule: chk_haproxy gte 1, score: 2 }
    - { resource: VI_1, rule: link_eth0 lt 1, score: -INFINITY }
