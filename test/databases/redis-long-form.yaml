# The example of release 0.3. The indented lines prepare a node.
#   apt install redis-server
#   systemctl disable --now redis-server
#   printf '%s\n' 'bind 0.0.0.0' 'protected-mode no' 'repl-diskless-sync-delay 0' \
#     'appendonly yes' 'appendfsync always' >> /etc/redis/redis.conf
cluster: cache
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db:
    agent: ocf:paceline:redis
    operations:
      monitor: [{ interval: 1s, role: Promoted }, { interval: 2s, role: Unpromoted }]
  db-set: { clone: db, meta: { promotable: true, notify: true, failure-timeout: 60s } }
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [{ resource: db-ip, with: "db-set:Promoted" }]
  order: [{ first: "db-set:promote", then: "db-ip:start" }]

properties: { fencing-enabled: false } # remove this when you add fence devices (see fencing.yaml)
