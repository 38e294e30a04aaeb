# ZooKeeper on three nodes. It elects its own leader; the cluster starts, checks and restarts the servers.
#
# On every node, install zookeeperd and netcat-openbsd, and disable the distribution's service. In zoo.cfg,
# list the three servers and set `4lw.commands.whitelist=ruok`. The check uses printf because `echo ruok`
# adds a newline, and then sometimes gets no reply.
cluster: coordination
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }

resources:
  keeper:
    agent: service
    params: { unit: zookeeper, check: "printf ruok | nc -w 2 127.0.0.1 2181 | grep -q imok" }
    meta: { harmless-twice: true }       # ZooKeeper has its own quorum
  keepers: { clone: keeper }
