# Galera: MariaDB accepts writes on every node, and one node holds the address for clients. After all
# nodes have stopped or lost power, the node with the newest data starts first.
#
# On every node, install mariadb-server, galera-4 and rsync, and disable the distribution's service.
# In my.cnf, set binlog_format = row, wsrep_on = on, wsrep_provider, wsrep_cluster_address (as below)
# and wsrep_node_address.
cluster: data
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db:
    agent: ocf:heartbeat:galera
    params:
      binary: /usr/sbin/mariadbd     # not mysqld_safe, which would restart the server itself
      config: /etc/mysql/my.cnf
      wsrep_cluster_address: "gcomm://node1,node2,node3"   # the node names, which must resolve
    operations:
      monitor: [ { interval: 4s, role: Unpromoted }, { interval: 3s, role: Promoted } ]
  db-set: { clone: db, meta: { promotable: true, promoted-max: 3 } }
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [ { resource: db-ip, with: "db-set:Promoted" } ]
  order: [ { first: "db-set:promote", then: "db-ip:start" } ]

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
