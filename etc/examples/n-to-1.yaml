# N-to-1 with failback: a spare node runs a service until the service's own node recovers.
# Uncomment `defaults` below to fail back only at night.
cluster: shop
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, spare: 10.77.0.3 }

resources:
  mail: { agent: systemd:postfix, prefer: [node1, spare] }
  files: { agent: systemd:vsftpd, prefer: [node2, spare] }
# defaults: { resource: [ { rule: "date spec hours=6-21", values: { failback: never } } ] }

constraints:
  location:
    - { resource: mail, node: node2, score: -INFINITY }    # only its own node, or the spare
    - { resource: files, node: node1, score: -INFINITY }

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
