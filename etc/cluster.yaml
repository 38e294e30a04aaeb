# A cluster of three nodes: an address and a web server that stay together on one of them.
#
# The same file is on every node. After a change, `paceline config check FILE` says what is wrong
# with it and `paceline config apply FILE` puts it into force everywhere.

cluster: shop                       # also keeps clusters apart that share a network

# Each node by its host name, with one address per network that the nodes have in common: a second
# network keeps the cluster together if the first one fails. Three votes: any two nodes continue alone.
# A node that only votes and never runs anything: { addresses: [10.77.0.3], role: witness }
nodes:
  node1: { addresses: [10.77.0.1, 10.78.0.1] }
  node2: { addresses: [10.77.0.2, 10.78.0.2] }
  node3: { addresses: [10.77.0.3, 10.78.0.3] }

messaging:
  transport: multicast              # unicast where switches or clouds swallow multicast
  group: 239.255.77.1
  port: 7700                        # link 0; link 1 uses 7701
  advert-interval: 100ms            # a node is silent after about three of these
  key-file: /etc/paceline/key       # the same on every node, mode 0600; `paceline install` makes it

properties:
  no-quorum-policy: stop            # a side without the majority stops what it runs
  # grace-period: 4s                # how long a node may be silent before fencing and recovery
  # Without fencing nothing makes sure that a node which hangs, rather than dies, has let go of its
  # resources. Good enough for addresses and stateless services; not for data. See below.
  fencing-enabled: false

defaults:
  resource:
    resource-stickiness: 100        # what runs stays where it is when a node comes back
    migration-threshold: 3          # after three failures another node has its turn
    failure-timeout: 10min          # and failures are forgotten after so long

# A resource without `operations` is monitored every 10 s, so that a failure is noticed. Other
# intervals are written down like below; `operations: []` means no monitoring at all.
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
    requires: gateway               # not where this check fails

constraints:
  location:
    - { resource: web, node: node1, score: 50 }   # less than the stickiness: it does not move back

# Every node asks the gateway; who can't reach it is not to hold the address (see `requires` above).
checks:
  gateway: { ping: [10.77.0.254], interval: 2s, timeout: 1s, fall: 3, rise: 2 }

# Fencing powers a lost node off before its resources start elsewhere. To use it, remove
# `fencing-enabled: false` above, and describe how to reach each node's management controller:
#
# fencing:
#   devices:
#     bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc.pass } }
#     bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc.pass } }
#     bmc3: { agent: ipmi, targets: [node3], params: { address: 10.79.0.3, username: admin, password-file: /etc/paceline/bmc.pass } }
