/* Turns the replies of INFO, CONFIG GET, ACL LIST and CLIENT LIST into an observation. */
import { isReplicationUser } from "../../replication/redis/redis-record.ts";
import type {
  Downstream,
  Persistence,
  RedisServer,
  Upstream,
} from "../../replication/redis/redis-steps.ts";
import type { Command } from "./redis-session.ts";

/** Redis 6.2 accepts only one pattern per command. */
const SETTINGS = [
  "masteruser",
  "dir",
  "dbfilename",
  "append*",
  "no-appendfsync-on-rewrite",
  "requirepass",
];

export const OBSERVING: readonly Command[] = [
  ["INFO"],
  ["ACL", "LIST"],
  ["CLIENT", "LIST", "TYPE", "replica"],
  ...SETTINGS.map((name): Command => ["CONFIG", "GET", name]),
];

export class ServerFacts {
  readonly #info: ReadonlyMap<string, string>;
  readonly #settings = new Map<string, Buffer>();
  readonly #users: readonly string[][];
  readonly #clients: string;

  /** Takes the replies to `OBSERVING`. */
  constructor([info, users, clients, ...settings]: readonly unknown[]) {
    this.#info = parseInfo(info);
    this.#users = (users as Buffer[]).map((line) => String(line).split(" ").slice(1));
    this.#clients = String(clients);
    const pairs = (settings as (Buffer | null)[][]).flat();
    for (let index = 0; index < pairs.length; index += 2)
      this.#settings.set(String(pairs[index]), pairs[index + 1] ?? Buffer.alloc(0));
  }

  setting(name: string, encoding?: BufferEncoding): string {
    return this.#settings.get(name)?.toString(encoding) ?? "";
  }

  get server(): RedisServer {
    const listed = (prefix: RegExp, field: string): number[] =>
      [...this.#info].flatMap(([name, text]) =>
        prefix.test(name) ? Number(new RegExp(`\\b${field}=(\\d+)`).exec(text)?.[1] ?? 0) : [],
      );
    return {
      state: "up",
      version: this.#text("redis_version"),
      port: this.#number("tcp_port"),
      run: this.#text("run_id").slice(0, 12),
      history: this.#text("master_replid").slice(0, 12),
      offset: this.#number("master_repl_offset"),
      hasBacklog: this.#flag("repl_backlog_active"),
      keys: listed(/^db\d+$/, "keys").reduce((sum, each) => sum + each, 0),
      isLoading: this.#flag("loading"),
      upstream: this.#text("role") === "master" ? undefined : this.#upstream(),
      downstreams: this.#downstreams(),
      acknowledged: listed(/^slave\d+$/, "offset"),
      users: this.#users.map(([name = ""]) => name).filter(isReplicationUser),
      files: this.#persistence(),
    };
  }

  #upstream(): Upstream {
    const isUp = this.#text("master_link_status") === "up";
    return {
      host: this.#number("master_port") === 0 ? undefined : this.#text("master_host"),
      user: this.setting("masteruser"),
      state: this.#flag("master_sync_in_progress") ? "copying" : isUp ? "up" : "down",
      silentSeconds: this.#number("master_last_io_seconds_ago"),
      offset: this.#number("slave_repl_offset"),
    };
  }

  #downstreams(): Downstream[] {
    return [...this.#clients.matchAll(/ idle=(\d+) .* user=(\S*)/g)].map(([, idle, user = ""]) => ({
      user,
      silentSeconds: Number(idle),
    }));
  }

  #persistence(): Persistence {
    const isAppendOnly = this.#flag("aof_enabled");
    const hasFailed = (name: string): boolean => this.#text(`${name}_status`) !== "ok";
    return {
      directory: this.setting("dir"),
      isAppendOnly,
      syncsAlways:
        isAppendOnly &&
        this.setting("appendfsync") === "always" &&
        this.setting("no-appendfsync-on-rewrite") === "no",
      isRewriting: this.#flag("aof_rewrite_in_progress") || this.#flag("aof_rewrite_scheduled"),
      appendOnlyBytes: this.#number("aof_current_size"),
      hasAppendError: hasFailed("aof_last_write") || hasFailed("aof_last_bgrewrite"),
      hasSnapshotError: hasFailed("rdb_last_bgsave"),
    };
  }

  #text(name: string): string {
    return this.#info.get(name) ?? "";
  }

  #number(name: string): number {
    return Number(this.#text(name)) || 0;
  }

  #flag(name: string): boolean {
    return this.#text(name) === "1";
  }
}

export function parseInfo(reply: unknown): ReadonlyMap<string, string> {
  const lines = String(reply).matchAll(/^(\w+):(.*)$/gm);
  return new Map([...lines].map(([, name = "", value = ""]) => [name, value]));
}
