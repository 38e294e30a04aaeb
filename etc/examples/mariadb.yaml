# MariaDB 10 or later with semi-synchronous GTID replication: one primary, replicas, and an address that
# follows the primary. The first primary is chosen once all nodes are up.
#
# On every node, install mariadb-server and bc, and disable the distribution's service. Copy the data
# with mariabackup and set gtid_slave_pos. In my.cnf, set log-bin and a unique server-id.
cluster: data
nodes:   # replicas connect to the primary's attribute RESOURCE_mysql_master_IP
  node1: { addresses: [10.77.0.1], attributes: { db_mysql_master_IP: 10.77.0.1 } }
  node2: { addresses: [10.77.0.2], attributes: { db_mysql_master_IP: 10.77.0.2 } }
  node3: { addresses: [10.77.0.3], attributes: { db_mysql_master_IP: 10.77.0.3 } }

resources:
  db:
    agent: ocf:heartbeat:mariadb
    params:
      binary: /usr/sbin/mariadbd     # not mysqld_safe, which would restart the server itself
      config: /etc/mysql/my.cnf
      node_list: node1 node2 node3
      replication_user: repl         # needs all privileges, because the agent uses it too
      replication_passwd: secret
      test_user: repl
      test_passwd: secret
    operations:
      monitor: [ { interval: 4s, role: Unpromoted }, { interval: 3s, role: Promoted } ]
  db-set: { clone: db, meta: { promotable: true, notify: true } }
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [ { resource: db-ip, with: "db-set:Promoted" } ]
  order: [ { first: "db-set:promote", then: "db-ip:start" } ]

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
