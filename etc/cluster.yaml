# A cluster of three nodes: an address and a web server that stay together on one of them.
#
# The same file is on every node. After a change, `paceline config check FILE` validates it,
# and `paceline config apply FILE` applies it to the whole cluster.

cluster: shop                       # distinguishes clusters that share a network

# List each node by host name, with one address per shared network. A second network keeps the cluster
# together if the first fails. Any two of these three nodes have quorum.
# A node that votes but runs no resources: { addresses: [10.77.0.3], role: witness }
nodes:
  node1: { addresses: [10.77.0.1, 10.78.0.1] }
  node2: { addresses: [10.77.0.2, 10.78.0.2] }
  node3: { addresses: [10.77.0.3, 10.78.0.3] }

messaging:
  transport: multicast              # use unicast if the network drops multicast
  group: 239.255.77.1
  port: 7700                        # link 0; link 1 uses 7701
  advert-interval: 100ms            # time between heartbeats
  key-file: /etc/paceline/key       # the same on every node, mode 0600; `paceline install` creates it

properties:
  no-quorum-policy: stop            # nodes without quorum stop their resources
  # grace-period: 4s                # how long a node may be silent before fencing and recovery
  # Without fencing, nothing guarantees that a hung node has stopped its resources. That is acceptable
  # for addresses and stateless services, but not for data. See the end of this file.

defaults:
  resource:
    resource-stickiness: 100        # do not move resources back when a node returns
    migration-threshold: 3          # move a resource after three failures
    failure-timeout: 10min          # forget failures after this time

# A resource without `operations` is monitored every 10 s. `operations: []` disables monitoring.
resources:
  web-ip:
    agent: vip
    params: { ip: 10.77.0.100/24 }
    operations: { monitor: 5s }
  web-server:
    agent: systemd:nginx
    meta: { harmless-twice: true }  # stateless: moves at once. Remove this for a service with data
  web:
    group: [web-ip, web-server]     # on one node; started in this order, stopped in reverse
    requires: gateway               # runs only where this check passes

constraints:
  location:
    - { resource: web, node: node1, score: 50 }   # less than the stickiness: it does not move back

# Every node pings the gateway. A node that cannot reach it must not hold the address (see `requires` above).
checks:
  gateway: { ping: [10.77.0.254], interval: 2s, timeout: 1s, fall: 3, rise: 2 }

# Fencing powers a lost node off before its resources start elsewhere. To use it,
# describe how to reach each node's management controller:
#
# fencing:
#   devices:
#     bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc.pass } }
#     bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc.pass } }
#     bmc3: { agent: ipmi, targets: [node3], params: { address: 10.79.0.3, username: admin, password-file: /etc/paceline/bmc.pass } }
