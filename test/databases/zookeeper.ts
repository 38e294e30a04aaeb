import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { asClient, type Database, DISK, onDisk } from "./database-lab.ts";

const CONFIG = `tickTime=2000
initLimit=10
syncLimit=5
dataDir=${DISK}/data
clientPort=2181
admin.enableServer=false
4lw.commands.whitelist=ruok,srvr
server.1=10.77.0.1:2888:3888
server.2=10.77.0.2:2888:3888
server.3=10.77.0.3:2888:3888
`;
const SERVER = [
  "exec java -Xmx64m -cp /etc/zookeeper/conf:/usr/share/java/zookeeper.jar",
  `org.apache.zookeeper.server.quorum.QuorumPeerMain ${DISK}/zoo.cfg`,
].join(" ");

/** ZooKeeper by ocf:paceline:service: as a plain command, since no systemd runs in the lab. */
export const ZOOKEEPER: Database = {
  example: "zookeeper.yaml",
  replace: [["unit: zookeeper", `command: "${SERVER}"`]],

  async prepare(node) {
    mkdirSync(onDisk(node, "data"));
    writeFileSync(onDisk(node, "data/myid"), `${node.index}\n`);
    writeFileSync(onDisk(node, "zoo.cfg"), CONFIG);
  },

  async leads(node) {
    const { stdout } = await node.exec("sh", "-c", "printf srvr | nc -w 2 127.0.0.1 2181");
    return stdout.includes("Mode: leader");
  },

  /** The server answers once a majority has it on disk. */
  async write(lab, key) {
    const servers = lab.nodes.map(({ index }) => `10.77.0.${index}:2181`).join(",");
    const output = await asClient(lab, ...client(servers, "create", `/${key}`));
    return /^(Created|Node already exists:) /m.test(output);
  },

  async keys(node) {
    const { stdout } = await node.exec(...client("127.0.0.1:2181", "ls", "/"));
    const [, list = ""] = /^\[(.*)\]$/m.exec(stdout) ?? [];
    return list.split(", ");
  },

  async pid(node) {
    const file = readdirSync(node.agentRunDir).find((name) => /^paceline-.*\.pid$/.test(name));
    return Number(readFileSync(join(node.agentRunDir, file ?? ""), "utf8").split(" ")[0]);
  },
};

/** The command line of the client, with stderr redirected to stdout. */
function client(servers: string, ...command: string[]): string[] {
  const program = ["timeout", "30", "/usr/share/zookeeper/bin/zkCli.sh", "-server", servers];
  return ["sh", "-c", 'exec "$@" 2>&1', "sh", ...program, ...command];
}
