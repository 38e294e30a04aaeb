# A service behind a load balancer, which probes port 61000 of every node by TCP or HTTP.
# The port is open only on the node that runs the service. See `paceline help addresses`.
cluster: probed
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
messaging: { transport: unicast, advert-interval: 500ms }

resources:
  web: { agent: systemd:nginx, meta: { harmless-twice: true } }
  probe: { agent: probe-port, params: { port: 61000 } }
  # As the last member, the port opens after the service has started, and closes before it stops.
  site: { group: [web, probe], prefer: [node1, node2], failback: never }
