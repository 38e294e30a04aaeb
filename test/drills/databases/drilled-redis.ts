import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { type DrilledDatabase, makeOwnedDirectories } from "./drilled-database.ts";

const SETTINGS = `bind 0.0.0.0
protected-mode no
repl-diskless-sync-delay 0
appendonly yes
appendfsync always
`;

/** Debian's Redis, prepared as the example describes. */
export const REDIS: DrilledDatabase = {
  example: "redis.yaml",
  protocol: "redis",
  processName: "redis-server",
  port: 6379,
  hasOnePrimary: false,
  volume: "/var/lib/redis",
  places: ["/etc/redis", "/var/log/redis", "/run"],

  install(host) {
    makeOwnedDirectories("redis", host.pathOf("/var/lib/redis"), host.pathOf("/var/log/redis"));
    execFileSync("cp", ["-aT", "/etc/redis", host.pathOf("/etc/redis")]);
    appendFileSync(host.pathOf("/etc/redis/redis.conf"), SETTINGS);
  },

  admitClients: async (node) => (await ask(node, "PING")) === "PONG\n",
  keys: async (node) => new Set((await ask(node, "SMEMBERS", "written")).split("\n")),
  writeBulk: (node) =>
    ask(node, "-r", "20", "EVAL", "redis.call('SET', 'bulk', string.rep('x', 2^20))", "0"),
};

async function ask(node: LabNode, ...command: string[]): Promise<string> {
  return (await node.exec("timeout", "5", "redis-cli", ...command)).stdout;
}
