# N+1: three services run on separate nodes, and one spare node replaces whichever fails.
# There is no failback: the repaired node becomes the spare.
cluster: shop
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3, node4: 10.77.0.4 }

defaults: { resource: { resource-stickiness: 1000 } }
resources:
  mail: { agent: systemd:postfix }
  files: { agent: systemd:vsftpd }
  names: { agent: systemd:named }

constraints:
  location: [ { resource: mail, node: node1, score: 50 }, { resource: files, node: node2, score: 50 }, { resource: names, node: node3, score: 50 } ]
  colocation: [ { resource: files, with: mail, score: -1000 }, { resource: names, with: mail, score: -1000 }, { resource: names, with: files, score: -1000 } ]

quorum: { auto-tie-breaker: true }       # four nodes can split evenly
properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
