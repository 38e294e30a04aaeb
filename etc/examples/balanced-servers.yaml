# Two load balancers in front of web servers on a private network. Each server uses 10.78.0.254 as its
# default gateway. If that is not possible, omit `mode`; the servers then see the balancer's address
# instead of the client's.
cluster: edge
nodes: { lb1: [10.77.0.1, 10.78.0.1], lb2: [10.77.0.2, 10.78.0.2] }

resources:
  ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  gateway: { agent: vip, params: { ip: 10.78.0.254/24 } }
  front: { group: [ip, gateway] }

services:
  web:
    listen: 10.77.0.100:80
    mode: nat
    servers: { web1: 10.78.0.11, web2: 10.78.0.12, web3: { address: 10.78.0.13, weight: 2 } }
    check: { http: /health, interval: 1s }
    slow-start: 30s
    sorry: 10.78.0.19:80

properties: { no-quorum-policy: ignore }   # during a split, both nodes hold the addresses
