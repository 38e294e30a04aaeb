# nginx and its address on one of two nodes, with a witness. The agent requests a page, so it also
# detects a server that is running but does not respond.
cluster: web
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: { addresses: [10.77.0.3], role: witness } }

resources:
  web-ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  web-server:
    agent: ocf:heartbeat:nginx
    params: { configfile: /etc/nginx/nginx.conf, status10url: "http://127.0.0.1/", status10regex: "." }
    operations: { monitor: [ 10s, { interval: 30s, params: { OCF_CHECK_LEVEL: 10 } } ] }
    meta: { harmless-twice: true }       # stateless: it moves without the grace period
  web: { group: [web-ip, web-server], meta: { resource-stickiness: 100 } }

properties: { fencing-enabled: false }   # remove this when you add fence devices (see fencing.yaml)
