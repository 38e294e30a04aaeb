# Redis: one primary, replicas on the other nodes, and an address that follows the primary.
#
# WARNING: this example can lose all data, so use it only for a cache. If the primary's process crashes,
# it restarts with its last saved data, or none, and is promoted again. The replicas then copy it, which
# discards even writes that WAIT confirmed.
#
# On every node, install redis-server and resource-agents, and run `systemctl disable --now redis-server`.
# Use the same /etc/redis/redis.conf, with `bind 0.0.0.0`. Without a password, Redis also needs
# `protected-mode no`; restrict access with a firewall. Replicas find the primary by name, so list the
# nodes in /etc/hosts or DNS.
cluster: cache
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db: { agent: ocf:heartbeat:redis }
  db-set: { clone: db, meta: { promotable: true, notify: true } }   # notify points replicas to a new primary
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [ { resource: db-ip, with: "db-set:Promoted" } ]
  order: [ { first: "db-set:promote", then: "db-ip:start" } ]

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
