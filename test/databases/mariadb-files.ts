import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../src/tools/lab/lab.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { ADDRESS, asClient } from "./database-lab.ts";

/** Each node has an /run/resource-agents of its own: there its files are. */
export const DIR = "/run/resource-agents";
export const USER = "repl";
export const PASSWORD = "secret";
const ACCOUNT = [`--user=${USER}`, `--password=${PASSWORD}`];

/** Parameters of the agents, as lines of a definition: where the files of a node are. */
export const FILES = [
  ...[`config: ${DIR}/my.cnf`, `datadir: ${DIR}/data`, `socket: ${DIR}/socket`],
  ...[`pid: ${DIR}/data/pid`, `log: ${DIR}/data/log`],
];

/** The account of clients and replicas; all copies begin at the position where it was made. */
const FIRST = `CREATE USER ${USER}@'%' IDENTIFIED BY '${PASSWORD}';
GRANT ALL ON *.* TO ${USER}@'%';
SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos;
SHUTDOWN;
`;

/** Gives a node its configuration, and a copy of the first node's data. */
export function makeData(node: LabNode, lab: Lab, config: string): void {
  const { agentRunDir } = node;
  // The server's user has to reach it.
  chmodSync(lab.directory, 0o711);
  execFileSync("chown", ["mysql", agentRunDir]);
  const data = join(agentRunDir, "data");
  const [first] = lab.nodes;
  if (node === first) makeFirst(agentRunDir, data);
  else execFileSync("cp", ["-a", join(first!.agentRunDir, "data"), data]);
  writeFileSync(join(agentRunDir, "my.cnf"), `[mariadbd]\ninnodb-log-file-size=8M\n${config}`);
}

function makeFirst(directory: string, data: string): void {
  const config = join(directory, "first.cnf");
  writeFileSync(config, "[mariadbd]\nserver-id=1\nlog-bin=bin\ninnodb-log-file-size=8M\n");
  const common = [`--defaults-file=${config}`, "--user=mysql", `--datadir=${data}`];
  const install = [
    "--auth-root-authentication-method=normal",
    "--skip-name-resolve",
    "--skip-test-db",
  ];
  execFileSync("mariadb-install-db", [...common, ...install], { stdio: "ignore" });
  const statements = join(directory, "first.sql");
  writeFileSync(statements, FIRST);
  const socket = [`--socket=${directory}/first`, "--skip-networking"];
  const once = [...common, ...socket, `--init-file=${statements}`];
  execFileSync("mariadbd", once, { stdio: "ignore" });
}

/** Writes by the address, and tells what the server says of its replicas: a name and a value. */
export async function write(lab: Lab, key: string, status: string): Promise<string> {
  const statements = `create database if not exists kept;
    create table if not exists kept.kept (name varchar(40) primary key);
    replace into kept.kept values ('${key}'); show status like '${status}'`;
  const client = ["mariadb", "-N", "-h", ADDRESS, ...ACCOUNT, "-e", statements];
  return await asClient(lab, "timeout", "15", ...client);
}

export async function keys(node: LabNode): Promise<readonly string[]> {
  const socket = `--socket=${join(node.agentRunDir, "socket")}`;
  const query = ["-N", "-e", "select name from kept.kept"];
  const { stdout } = await node.exec("mariadb", socket, ...ACCOUNT, ...query);
  return stdout.trim().split("\n");
}

export async function pid(node: LabNode): Promise<number> {
  return Number(readFileSync(join(node.agentRunDir, "data/pid"), "utf8"));
}
