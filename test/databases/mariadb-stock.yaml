# The example of release 0.3, with ocf:heartbeat:mariadb.
# MariaDB 10.11 with semi-synchronous GTID replication: one primary, replicas, and an address that
# follows the primary. The first primary is chosen once all nodes are up.
#
# Limits: a failover LOSES the commits that the replicas have received but
# not yet applied; galera.yaml does not. A crashed primary may need a new copy before it can return.
# Commits wait while no replica is connected; with a shorter timeout below, a failover would lose them.
# If the replicas restart while the primary is down, the agent promotes nobody until all nodes are back.
#
# Prepare every node (Debian), with N set to its number and a password of your own:
#   apt install mariadb-server resource-agents bc
#   mariadb -e "GRANT ALL ON *.* TO repl IDENTIFIED BY 'secret'; SET GLOBAL gtid_slave_pos = '0-1-1'"
#   systemctl disable --now mariadb
#   install -d -o mysql /var/log/mysql
#   printf '%s\n' '[mariadbd]' bind-address=0.0.0.0 "server-id=$N" log-bin=bin read-only=on \
#     rpl-semi-sync-master-timeout=4294967295 > /etc/mysql/mariadb.conf.d/90-cluster.cnf
# For existing data, copy one node's to the others with mariabackup, and use its GTID position.
cluster: data
nodes: # replicas connect to the primary's attribute RESOURCE_mysql_master_IP
  node1: { addresses: [10.77.0.1], attributes: { db_mysql_master_IP: 10.77.0.1 } }
  node2: { addresses: [10.77.0.2], attributes: { db_mysql_master_IP: 10.77.0.2 } }
  node3: { addresses: [10.77.0.3], attributes: { db_mysql_master_IP: 10.77.0.3 } }

resources:
  db:
    agent: ocf:heartbeat:mariadb
    params:
      binary: /usr/sbin/mariadbd # not mysqld_safe, which would restart the server itself
      config: /etc/mysql/my.cnf
      node_list: node1 node2 node3
      replication_user: repl # needs all privileges, because the agent uses it too
      replication_passwd: secret
      test_user: repl
      test_passwd: secret
    operations:
      monitor: [{ interval: 4s, role: Unpromoted }, { interval: 3s, role: Promoted }]
  db-set: { clone: db, meta: { promotable: true, notify: true } }
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [{ resource: db-ip, with: "db-set:Promoted" }]
  order: [{ first: "db-set:promote", then: "db-ip:start" }]

properties: { fencing-enabled: false } # remove this when you add fence devices (see fencing.yaml)
