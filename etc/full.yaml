cluster: shop
nodes:
  node1: { addresses: [10.77.0.1, 10.78.0.1], votes: 1, attributes: { rack: a }, utilization: { cpu: 8 } }
  node2: { addresses: [10.77.0.2, 10.78.0.2] }
  wit1:  { addresses: [10.77.0.3], role: witness }
messaging:
  transport: multicast            # or unicast
  group: 239.255.77.1
  port: 7700
  advert-interval: 100ms
  key-file: /etc/paceline/key
quorum: { wait-for-all: true }    # votequorum's option names
properties:                       # Pacemaker's cluster options, by their names
  no-quorum-policy: stop
defaults:
  resource: { resource-stickiness: 100, migration-threshold: 3, failure-timeout: 10min }
  operation: { timeout: 20s }
templates: {}
resources:
  web-ip:     { agent: ocf:paceline:vip, params: { ip: 10.77.0.100/24, nic: eth0 }, operations: { monitor: { interval: 10s } } }
  web-server: { agent: systemd:nginx, operations: { monitor: { interval: 10s, on-fail: restart } } }
  web:        { group: [web-ip, web-server], meta: { priority: 10 } }
  cache:      { agent: ocf:paceline:redis, operations: [ { name: monitor, interval: 10s, role: Promoted }, { name: monitor, interval: 11s, role: Unpromoted } ] }
  cache-set:  { clone: cache, meta: { promotable: true, clone-max: 2, notify: true } }
constraints:
  location:   [ { resource: web, node: node1, score: 100 }, { resource: web, rule: "not_defined ping or ping lt 1", score: -INFINITY } ]   # crmsh's rule expressions
  colocation: [ { resource: web, with: "cache-set:Promoted", score: INFINITY } ]
  order:      [ { first: "cache-set:promote", then: "web:start", kind: Mandatory } ]
  ticket:     []
checks:
  gateway: { ping: [10.77.0.254], interval: 2s, timeout: 1s, fall: 3, rise: 2, attribute: ping, weight: 100 }
fencing:
  devices:
    bmc1: { agent: ipmi, targets: [node1], params: { address: 10.79.0.1, username: admin, password-file: /etc/paceline/bmc1.pass } }
    bmc2: { agent: ipmi, targets: [node2], params: { address: 10.79.0.2, username: admin, password-file: /etc/paceline/bmc2.pass } }
  topology: { node1: [[bmc1]] }
alerts: {}
