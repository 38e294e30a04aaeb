import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { Lab } from "../../../src/tools/lab/lab.ts";
import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import type { DrilledDatabase } from "../../drills/databases/drilled-database.ts";
import {
  asRoot,
  createMariadb,
  MARIADB,
  MYSQL,
  MYSQL_BIN,
  SCHEMA,
  tryAsRoot,
  withMysql,
} from "../../drills/databases/drilled-mysql.ts";
import { ADDRESS } from "../../drills/safety/safety-definition.ts";

export const PATIENCE_MS = 180_000;
const HOSTS = ["10.77.0.1", "10.77.0.2", "10.77.0.3"];

/** A way to run three replicated servers with its default timers. The first writer is node1. */
export interface Contender {
  readonly name: string;
  readonly database: DrilledDatabase;
  /** The addresses to which clients write, the first writer's first. */
  readonly hosts: readonly string[];
  readonly isOurs?: true;
  start(lab: Lab): Promise<void>;
}

export function createLab({ database }: Contender): Lab {
  const example = readFileSync(join(ROOT, "etc/examples/mariadb.yaml"), "utf8");
  const lab = new Lab({
    nodes: ["node1", "node2", "node3"],
    definition: `${database === MYSQL ? withMysql(example) : example}messaging: { key-file: KEYFILE }\n`,
    ownPlaces: [database.volume, ...database.places],
  });
  chmodSync(lab.directory, 0o711);
  for (const node of lab.nodes) database.install(node.host!);
  return lab;
}

export async function awaitHealthy(node: LabNode): Promise<void> {
  await until(
    "status passes",
    async () => (await node.paceline("status", "--check")).code === 0,
    PATIENCE_MS,
  );
}

function paceline(name: string, database: DrilledDatabase): Contender {
  const start = async ({ nodes }: Lab): Promise<void> => {
    for (const node of nodes) node.start();
    await awaitHealthy(nodes[0]!);
    await asRoot(nodes[0]!, SCHEMA);
  };
  return { name, database, hosts: [ADDRESS], isOurs: true, start };
}

async function startServer(lab: Lab, node: LabNode, command: string): Promise<void> {
  const script = `${node.host!.commands} && install -d -o mysql /run/mysqld && exec ${command} --user=mysql --bind-address=0.0.0.0`;
  lab.spawn(node.namespace, "unshare", ["--mount", "--uts", "sh", "-c", script], {
    log: join(node.directory, "server.log"),
  });
  await until(
    `${node.name} answers`,
    () => tryAsRoot(node, ["SELECT 1 FROM mysql.user"]),
    PATIENCE_MS,
  );
}

const GALERA: Contender = {
  name: "Galera",
  database: MARIADB,
  hosts: HOSTS,
  async start(lab) {
    for (const node of lab.nodes) {
      createMariadb(node.host!);
      const options = [
        "--wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --binlog-format=ROW",
        `--wsrep-cluster-address=gcomm://${HOSTS.join()} --wsrep-node-address=${HOSTS[node.index - 1]}`,
        node.index === 1 ? "--wsrep-new-cluster" : "",
      ];
      await startServer(lab, node, `mariadbd ${options.join(" ")}`);
    }
    await asRoot(lab.nodes[0]!, SCHEMA);
  },
};

const GROUP_REPLICATION: Contender = {
  name: "Group Replication",
  database: MYSQL,
  hosts: HOSTS,
  async start(lab) {
    for (const node of lab.nodes) {
      const host = HOSTS[node.index - 1];
      const initialize = `${node.host!.commands} && ${MYSQL_BIN}/mysqld --initialize-insecure --user=mysql`;
      execFileSync("unshare", ["--mount", "--uts", "sh", "-c", initialize], { stdio: "pipe" });
      const options = [
        `--server-id=${node.index} --gtid-mode=ON --enforce-gtid-consistency=ON --report-host=${host}`,
        "--plugin-load-add=group_replication.so --group-replication-start-on-boot=OFF",
        "--group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa --group-replication-recovery-use-ssl=ON",
        `--group-replication-local-address=${host}:33061 --group-replication-group-seeds=${HOSTS[0]}:33061`,
      ];
      await startServer(lab, node, `${MYSQL_BIN}/mysqld ${options.join(" ")}`);
      const join = [
        `SET GLOBAL group_replication_bootstrap_group = ${node.index === 1}`,
        "START GROUP_REPLICATION USER = 'admin', PASSWORD = 'admin'",
      ];
      await asRoot(node, [...(node.index === 1 ? SCHEMA : []), ...join], PATIENCE_MS);
    }
    const online =
      "SELECT 1 FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'";
    await until(
      "all members are online",
      async () => (await asRoot(lab.nodes[0]!, [online])).length === 3,
      PATIENCE_MS,
    );
  },
};

/** Each of ours, and the peer on the same engine. */
export const PAIRS: readonly (readonly [Contender, Contender])[] = [
  [paceline("paceline, MariaDB", MARIADB), GALERA],
  [paceline("paceline, MySQL", MYSQL), GROUP_REPLICATION],
];
