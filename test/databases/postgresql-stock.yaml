# The PostgreSQL example of release 0.2, which must keep working.
cluster: data
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  db:
    agent: ocf:heartbeat:pgsql
    params:
      pgctl: /usr/lib/postgresql/15/bin/pg_ctl
      pgdata: /var/lib/postgresql/15/main
      config: /etc/postgresql/15/main/postgresql.conf
      socketdir: /var/run/postgresql
      tmpdir: /var/lib/postgresql/tmp
      rep_mode: sync # or async: faster, but the latest commits may be lost
      node_list: node1 node2 node3
      master_ip: 10.77.0.100
      restore_command: "false" # no WAL archive: replicas only stream from the primary
    operations:
      monitor: [{ interval: 4s, role: Unpromoted }, { interval: 3s, role: Promoted }]
  db-set: { clone: db, meta: { promotable: true, notify: true } }
  db-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }

constraints:
  colocation: [{ resource: db-ip, with: "db-set:Promoted" }]
  order:
    - { first: "db-set:promote", then: "db-ip:start", symmetrical: false }
    - { first: "db-set:demote", then: "db-ip:stop", symmetrical: false } # so that replicas receive the final WAL

properties: { fencing-enabled: false } # remove this when you add fence devices (see fencing.yaml)
