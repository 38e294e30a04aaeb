# Active/active: the web server runs on every node, and each node has its own address (list all in DNS).
# If a node or its web server fails, its address moves to another node until it recovers.
cluster: web
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  server: { agent: ocf:heartbeat:apache, params: { configfile: /etc/apache2/apache2.conf }, meta: { harmless-twice: true } }
  servers: { clone: server }
  ip1: { agent: vip, params: { ip: 10.77.0.101/24 }, prefer: [node1] }
  ip2: { agent: vip, params: { ip: 10.77.0.102/24 }, prefer: [node2] }
  ip3: { agent: vip, params: { ip: 10.77.0.103/24 }, prefer: [node3] }

constraints:
  colocation: [ { resource: ip1, with: servers }, { resource: ip2, with: servers }, { resource: ip3, with: servers } ]
  order: [ { sets: [ { members: [servers] }, { members: [ip1, ip2, ip3], sequential: false } ], kind: Optional } ]

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
