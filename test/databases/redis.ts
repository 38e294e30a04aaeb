import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { ADDRESS, asClient, type Database } from "./database-lab.ts";

/** Each node has an /run/resource-agents of its own: there its files are. */
const DIR = "/run/resource-agents";

const CONFIG = `bind 0.0.0.0
protected-mode no
dir ${DIR}/data
appendonly yes
repl-diskless-sync-delay 0
logfile ${DIR}/data/log
`;

/** redis-server under ocf:heartbeat:redis. */
export const REDIS: Database = {
  example: "redis.yaml",
  replace: [
    [
      "agent: ocf:heartbeat:redis",
      `agent: ocf:heartbeat:redis, params: { config: ${DIR}/redis.conf, rundir: ${DIR}/redis }`,
    ],
  ],

  async prepare(node: LabNode) {
    const data = join(node.agentRunDir, "data");
    mkdirSync(data);
    writeFileSync(join(node.agentRunDir, "redis.conf"), CONFIG);
    execFileSync("chown", ["redis", data]);
  },

  async write(lab, key) {
    const commands = `printf 'SET %s 1\\nWAIT 1 1000\\n' ${key} | redis-cli -h ${ADDRESS}`;
    const answer = await asClient(lab, "timeout", "5", "sh", "-c", commands);
    return /^OK\n[1-9]/.test(answer);
  },

  async keys(node) {
    const { stdout } = await node.exec("redis-cli", "KEYS", "*");
    return stdout.trim().split("\n");
  },

  async pid(node) {
    return Number(readFileSync(join(node.agentRunDir, "redis/redis-server.pid"), "utf8"));
  },
};
