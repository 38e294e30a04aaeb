# A DNS name that follows a service between sites, by dynamic update (RFC 2136). Every node but the
# witness needs `nsupdate`, `dig` and the key. See `paceline help addresses`.
#
# Create the key with `tsig-keygen paceline`, include it in named.conf, and add this to the zone:
#   update-policy { grant paceline name www.example.org. A AAAA; };
cluster: sites
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
messaging: { transport: unicast, advert-interval: 500ms }

resources:
  web: { agent: systemd:nginx, meta: { harmless-twice: true } }
  name:
    agent: provider-address
    params:
      kind: dns
      address: www.example.org
      targets: node1=198.51.100.1 node2=203.0.113.2
      endpoint: 10.0.0.250   # the zone's primary server
      credentials_file: /etc/paceline/dns.key
      ttl: 30
  site: { group: [web, name], failback: never }
