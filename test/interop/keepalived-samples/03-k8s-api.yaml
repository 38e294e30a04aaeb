# The reference definition for 03-k8s-api.conf, -node2.conf and -node3.conf.
cluster: vi-1
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { transport: unicast }
properties: { no-quorum-policy: stop }
resources:
  VI_1:
    {
      agent: vip,
      params: { ip: 10.77.0.100/24, nic: eth0, link_check: false },
      operations: { monitor: 2s },
    }
checks:
  link_eth0: { command: grep -q 1 /sys/class/net/eth0/carrier, interval: 1s, rise: 1, fall: 1 }
  check_apiserver:
    { command: /etc/keepalived/check_apiserver.sh, interval: 3s, timeout: 3s, rise: 2, fall: 3 }
constraints:
  location:
    - { resource: VI_1, node: node1, score: 120 }
    - { resource: VI_1, node: node2, score: 110 }
    - { resource: VI_1, node: node3, score: 105 }
    - { resource: VI_1, rule: check_apiserver lt 1, score: -20 }
    - { resource: VI_1, rule: link_eth0 lt 1, score: -INFINITY }
