# An address that a hosting provider routes to one machine through its API. Replace
# /usr/local/sbin/route-here with the provider's command. It runs on the node that starts the address,
# and after a split on the node that keeps it.
#
# The cluster neither waits for the command nor monitors the route. The address counts as started even
# if the provider still routes it to the other node.
cluster: cloud
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
messaging: { transport: unicast }

resources:
  ip: { agent: vip, params: { ip: 203.0.113.10/32, nic: eth0 } }

alerts:
  route:
    select: [resources]
    command: >-
      if [ "$CRM_alert_rsc $CRM_alert_task $CRM_alert_rc" = "ip start 0" ];
      then exec /usr/local/sbin/route-here 203.0.113.10; fi

properties: { no-quorum-policy: ignore }   # during a split, both nodes hold the address
