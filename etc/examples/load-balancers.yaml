# HAProxy runs on both nodes. The address needs a running HAProxy, and prefers a node that reaches the gateway.
# Set `net.ipv4.ip_nonlocal_bind = 1` or use `bind *:80`, so that HAProxy can start without the address.
cluster: edge
nodes: { lb1: 10.77.0.1, lb2: 10.77.0.2 }

resources:
  balancer: { agent: systemd:haproxy, operations: { monitor: 5s }, meta: { harmless-twice: true } }
  balancers: { clone: balancer }
  ip:
    agent: vip
    params: { ip: 10.77.0.100/24 }
    meta: { resource-stickiness: 100 }
    requires: { gateway: 1000 }   # a preference: the address stays up if both nodes fail the check

checks:
  gateway: { ping: 10.77.0.254, interval: 2s, timeout: 1s, fall: 3, rise: 2 }
constraints:
  colocation: [ { resource: ip, with: balancers } ]
  order: [ { first: balancers, then: ip, kind: Optional } ]

properties: { no-quorum-policy: ignore }   # during a split, both nodes hold the address
