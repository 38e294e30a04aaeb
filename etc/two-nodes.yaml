# A complete cluster: two nodes and one address. There is no tie-breaker, so during a network split
# both nodes hold the address. `paceline help quorum` describes how to prevent that.
cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
resources:
  vip: { agent: vip, params: { ip: 10.0.0.100/24 } }
