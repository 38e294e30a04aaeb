import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { installedVersion } from "../../drills/databases/drilled-postgresql.ts";
import type { Manager } from "./managed-servers.ts";

const HOSTS = ["10.77.0.1", "10.77.0.2", "10.77.0.3"];
const CONFIG = "/etc/postgresql/patroni.yml";

/** In seconds. */
type Timers = readonly [ttl: number, loopWait: number, retryTimeout: number];

/**
 * Patroni in synchronous mode, with an etcd member on each node. It has no address, so clients write to all
 * nodes, and no proxy adds to its outages.
 */
export function patroni(name: string, timers: Timers): Manager {
  return {
    name,
    definition: "",
    hosts: HOSTS,
    cycleMs: 1_000 * timers[1],

    boot(lab, node) {
      const host = node.host!;
      writeFileSync(host.pathOf(CONFIG), configOf(node, timers));
      lab.spawn(node.namespace, "etcd", etcdArgs(node), { log: join(node.directory, "etcd.log") });
      // Patroni exits if etcd has not agreed on its version yet.
      const command = `${host.commands} && cd / && until runuser -u postgres patroni ${CONFIG}; do sleep 1; done`;
      lab.spawn(node.namespace, "unshare", ["--mount", "--uts", "sh", "-c", command], {
        log: node.logFile,
      });
    },

    async isSettled(primary) {
      const { stdout } = await request(primary, "cluster");
      return (
        stdout.includes('"sync_standby"') && stdout.match(/"(running|streaming)"/g)?.length === 3
      );
    },

    switchOver: (primary, replica) =>
      request(
        primary,
        "switchover",
        "--json",
        JSON.stringify({ leader: primary.name, candidate: replica.name }),
      ),
  };
}

function request(node: LabNode, path: string, ...args: string[]) {
  return node.exec("curl", "-fsS", "--noproxy", "*", ...args, `http://127.0.0.1:8008/${path}`);
}

function etcdArgs({ name, index, directory }: LabNode): string[] {
  const url = `http://${HOSTS[index - 1]}`;
  return [
    `--name=${name}`,
    `--data-dir=${directory}/etcd`,
    `--listen-peer-urls=${url}:2380`,
    `--initial-advertise-peer-urls=${url}:2380`,
    `--listen-client-urls=${url}:2379`,
    `--advertise-client-urls=${url}:2379`,
    `--initial-cluster=${HOSTS.map((host, i) => `node${i + 1}=http://${host}:2380`)}`,
  ];
}

/** With `use_proxies`, Patroni keeps to the local etcd member and never waits for a lost one. */
function configOf({ name, index }: LabNode, [ttl, loopWait, retryTimeout]: Timers): string {
  const address = HOSTS[index - 1];
  return `scope: bench
name: ${name}
restapi: { listen: "0.0.0.0:8008", connect_address: "${address}:8008" }
etcd3: { hosts: "${address}:2379", use_proxies: true }
watchdog: { mode: "off" }
bootstrap:
  dcs:
    ttl: ${ttl}
    loop_wait: ${loopWait}
    retry_timeout: ${retryTimeout}
    synchronous_mode: true
    postgresql: { use_pg_rewind: true }
  pg_hba: [host replication all 10.77.0.0/24 md5, host all all 10.77.0.0/24 md5]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "${address}:5432"
  data_dir: /var/lib/postgresql/data
  bin_dir: /usr/lib/postgresql/${installedVersion()}/bin
  authentication:
    superuser: { username: postgres, password: bench }
    replication: { username: replicator, password: bench }
`;
}
