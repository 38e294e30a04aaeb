# The reference definition for 05-router.conf and 05-router-node2.conf.
cluster: g1
nodes:
  node1: { addresses: [10.77.0.1, 10.78.0.1] }
  node2: { addresses: [10.77.0.2, 10.78.0.2] }
properties: { no-quorum-policy: ignore }
resources:
  OUTSIDE:
    {
      agent: vip,
      params: { ip: 10.77.0.100/24, nic: eth0, link_check: false },
      operations: { monitor: 2s },
    }
  OUTSIDE-route:
    {
      agent: ocf:heartbeat:Route,
      params: { destination: 203.0.113.0/24, gateway: 10.77.0.254, device: eth0 },
      meta: { harmless-twice: true },
    }
  INSIDE:
    {
      agent: vip,
      params: { ip: 10.78.0.100/24, nic: eth1, link_check: false },
      operations: { monitor: 2s },
    }
  G1: { group: [OUTSIDE, INSIDE, OUTSIDE-route] }
checks:
  link_eth0: { command: grep -q 1 /sys/class/net/eth0/carrier, interval: 1s, rise: 1, fall: 1 }
  link_eth1: { command: grep -q 1 /sys/class/net/eth1/carrier, interval: 1s, rise: 1, fall: 1 }
constraints:
  location:
    - { resource: G1, node: node1, score: 150 }
    - { resource: G1, node: node2, score: 100 }
    - { resource: G1, rule: link_eth0 lt 1 or link_eth1 lt 1, score: -INFINITY }
alerts:
  notify:
    select: [resources]
    command: |
      case "$CRM_alert_rsc $CRM_alert_task $CRM_alert_rc" in
        "OUTSIDE-route start 0") exec /etc/keepalived/primary-backup.sh primary ;;
        "OUTSIDE stop 0") exec /etc/keepalived/primary-backup.sh backup ;;
      esac
