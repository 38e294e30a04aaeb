# A moving address and an anycast address, announced by BIRD 2 or 3; keep the ones that you need. Run BIRD
# on every node, outside the cluster, with bgp-bird.conf. See `paceline help addresses`.
cluster: racks
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
messaging: { transport: unicast }

checks:
  bgp:
    command: birdc show protocols uplink | grep -q Established
    interval: 2s
    fall: 2
  web: { tcp: "127.0.0.1:80", interval: 1s }

templates:
  # Started only while the route is exported to the router.
  announced:
    agent: provider-address
    params:
      kind: command
      assign: "true" # BIRD exports a new address without a command.
      holder: >-
        if birdc show route "$ADDRESS" export uplink
        | grep -q "^$ADDRESS "; then echo "$TARGET"; fi
    operations: { start: { timeout: 20s }, monitor: { interval: 10s, timeout: 10s } }
    meta: { harmless-twice: true, failure-timeout: 1min }

resources:
  # On one node at a time.
  moving-ip: { agent: vip, params: { ip: 192.0.2.10/32, nic: lo } }
  moving-route: { template: announced, params: { address: 192.0.2.10/32 } }
  moving: { group: [moving-ip, moving-route], requires: [bgp, web], failback: never }

  # On every node whose service answers. The router spreads the clients.
  anycast-ip: { agent: vip, params: { ip: 192.0.2.20/32, nic: lo } }
  anycast-route: { template: announced, params: { address: 192.0.2.20/32 } }
  anycast-node: { group: [anycast-ip, anycast-route] }
  anycast: { clone: anycast-node, requires: [bgp, web] }
