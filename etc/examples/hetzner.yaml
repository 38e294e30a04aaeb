# A floating address and an alias address in Hetzner Cloud; keep the ones that you need. Every node but
# the witness needs `hcloud` and a file with a read-write token. See `paceline help addresses`.
cluster: cloud
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
messaging: { transport: unicast }

templates:
  hetzner:
    agent: provider-address
    params:
      targets: node1=4711 node2=4712   # hcloud server list
      credentials_file: /etc/paceline/provider.token

resources:
  public-ip: { agent: vip, params: { ip: 203.0.113.10/32, nic: eth0 } }
  floating: { template: hetzner, params: { kind: hetzner-floating, address: 815 } }   # hcloud floating-ip list
  public: { group: [public-ip, floating], failback: never }

  private-ip: { agent: vip, params: { ip: 10.0.0.100/32, nic: enp7s0 } }
  alias: { template: hetzner, params: { kind: hetzner-alias, address: 10.0.0.100, network: 42 } }
  private: { group: [private-ip, alias], failback: never }
