# The reference definition for 07-one-file.conf, read once as node1 and once as node2 (keepalived -i NAME).
cluster: dns
nodes: { node1: 10.77.0.1, node2: 10.77.0.2 }
messaging: { transport: unicast }
properties: { no-quorum-policy: ignore }
resources:
  DNS_A:
    {
      agent: vip,
      params: { ip: 10.77.0.100/24, nic: eth0, link_check: false },
      operations: { monitor: 2s },
    }
  DNS_B:
    {
      agent: vip,
      params: { ip: 10.77.0.101/24, nic: eth0, link_check: false },
      operations: { monitor: 2s },
    }
checks:
  link_eth0: { command: grep -q 1 /sys/class/net/eth0/carrier, interval: 1s, rise: 1, fall: 1 }
  dnsmasq: { command: /usr/bin/killall -0 dnsmasq, interval: 1s, rise: 2, fall: 2 }
  settled: { command: 'test "$(cut -d. -f1 /proc/uptime)" -ge 20', interval: 5s, rise: 1, fall: 1 }
constraints:
  location:
    - {
        resource: DNS_A,
        rules:
          [
            { rule: "#uname eq node1 and settled gte 1", score: 150 },
            { rule: "#uname eq node2", score: 100 },
          ],
      }
    - {
        resource: DNS_B,
        rules:
          [
            { rule: "#uname eq node2 and settled gte 1", score: 150 },
            { rule: "#uname eq node1", score: 100 },
          ],
      }
    - { pattern: "^DNS_", rule: dnsmasq lt 1, score: -INFINITY }
    - { pattern: "^DNS_", rule: link_eth0 lt 1, score: -INFINITY }
