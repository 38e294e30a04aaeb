# A stack with dependencies: ZooKeeper on three nodes, a manager with an address, a replicated database,
# workers placed by memory use, and nginx in front. Prepare Redis as redis.yaml describes.
cluster: sync
nodes:
  node1: { addresses: [10.77.0.1], utilization: { memory: 16 } }
  node2: { addresses: [10.77.0.2], utilization: { memory: 16 } }
  node3: { addresses: [10.77.0.3], utilization: { memory: 8 } }

properties: { placement-strategy: balanced, fencing-enabled: false }   # remove fencing-enabled when you add devices
defaults: { resource: { resource-stickiness: 100 } }
templates: { worker: { agent: service, utilization: { memory: 4 } } }

resources:
  keeper: { agent: systemd:zookeeper }
  keepers: { clone: keeper, meta: { interleave: true } }
  db: { agent: ocf:paceline:redis }
  db-set: { clone: db, meta: { promotable: true, notify: true } }
  db-ip: { agent: vip, params: { ip: 10.77.0.101/24 } }
  manager-ip: { agent: vip, params: { ip: 10.77.0.102/24 } }
  manager: { agent: systemd:sync-manager }
  managers: { group: [manager-ip, manager] }
  worker1: { template: worker, params: { command: /opt/sync/worker --part 1 } }
  worker2: { template: worker, params: { command: /opt/sync/worker --part 2 } }
  worker3: { template: worker, params: { command: /opt/sync/worker --part 3 } }
  front-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  front: { agent: systemd:nginx }
  web: { group: [front-ip, front] }

constraints:
  colocation: [ { resource: db-ip, with: "db-set:Promoted" } ]
  order:
    - { first: "db-set:promote", then: "db-ip:start" }
    - { sets: [ { members: [keepers, db-ip] }, { members: [managers] }, { members: [worker1, worker2, worker3], sequential: false } ] }
    - { first: managers, then: web, kind: Optional }
