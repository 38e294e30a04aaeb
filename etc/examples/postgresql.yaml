# PostgreSQL 13 or later: one primary, two synchronous replicas, and an address that follows the primary.
# A failover loses no confirmed commit. `paceline help postgresql` describes the setup and its limits.
#
# On every node, install the distribution's package, disable its unit, and admit your clients in pg_hba.conf.
# If several nodes have a database, as Debian's package creates one on each, name the one to keep:
#   paceline resource choose-data db node1
cluster: data
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db: { postgresql: { address: 10.77.0.100/24 } }

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
