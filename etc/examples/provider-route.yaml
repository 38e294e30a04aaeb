# An address that a hosting provider routes to one machine, moved by two commands of your own. Both get
# ADDRESS, TARGET and CREDENTIALS_FILE in their environment. `holder` prints the target to which the
# address points now, and must fail if it cannot tell. See `paceline help addresses`.
cluster: cloud
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
messaging: { transport: unicast }

resources:
  ip: { agent: vip, params: { ip: 203.0.113.10/32, nic: eth0 } }
  route:
    agent: provider-address
    params:
      kind: command
      address: 203.0.113.10
      targets: node1=server-a node2=server-b
      credentials_file: /etc/paceline/provider.token
      assign: /usr/local/sbin/provider-api assign "$ADDRESS" "$TARGET"
      holder: /usr/local/sbin/provider-api show "$ADDRESS"
  public: { group: [ip, route], failback: never }
