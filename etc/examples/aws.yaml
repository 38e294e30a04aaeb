# Three kinds of address in AWS; keep the ones that you need. Every node but the witness needs the `aws`
# client and ec2:DescribeNetworkInterfaces. See `paceline help addresses`.
cluster: cloud
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
messaging: { transport: unicast }

templates:
  aws:
    agent: provider-address
    params:
      region: eu-central-1
      targets: node1=i-0aaaaaaaa node2=i-0bbbbbbbb      # with several interfaces, use eni-… ids
      credentials_file: /etc/paceline/aws.credentials   # leave out to use the instance's role

resources:
  # Needs ec2:DescribeAddresses and ec2:AssociateAddress. AWS translates the address, so it has no vip.
  # A node must reach the API without this address, for example through a VPC endpoint.
  elastic: { template: aws, params: { kind: aws-elastic, address: eipalloc-0cccccccc }, failback: never }

  # Within one subnet. Needs ec2:AssignPrivateIpAddresses.
  private-ip: { agent: vip, params: { ip: 10.0.0.100/24, nic: ens5 } }
  secondary: { template: aws, params: { kind: aws-private, address: 10.0.0.100 } }
  private: { group: [private-ip, secondary], failback: never }

  # Across zones. Needs ec2:DescribeRouteTables and ec2:ReplaceRoute. Choose an address outside the VPC's
  # range, create its route, and turn off the source/destination check of the instances.
  overlay-ip: { agent: vip, params: { ip: 192.168.0.10/32, nic: ens5 } }
  route: { template: aws, params: { kind: aws-route, address: 192.168.0.10/32, route_table: rtb-0dddddddd } }
  overlay: { group: [overlay-ip, route], failback: never }
