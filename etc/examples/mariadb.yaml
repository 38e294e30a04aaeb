# MariaDB or MySQL: one primary, two semi-synchronous replicas, and an address that follows the primary.
# A failover loses no confirmed commit. `paceline help mysql` describes the setup and its limits.
#
# On every node, install mariadb-server and mariadb-backup, or MySQL's server, and disable its unit.
# If several nodes have a database, as Debian's package creates one on each, name the one to keep:
#   paceline resource choose-data db node1
cluster: data
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db: { mysql: { address: 10.77.0.100/24 } }

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
