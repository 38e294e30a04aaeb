import { dirname, resolve } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { runTool, type ToolResult } from "../../io/process/run-tool.ts";
import { lesserWriterOf } from "../../io/storage/lesser-writer.ts";
import type { RedisAction } from "../../replication/redis/redis-actions.ts";
import type { RedisSettings } from "../../replication/redis/redis-steps.ts";
import type { AgentCall } from "../common/agent-calls.ts";
import type { UnixAccount } from "../common/as-owner.ts";
import { DataOwner } from "../common/data-owner.ts";
import { succeeds } from "../common/driver-attempts.ts";
import { lendDirectory, provideDirectory } from "../common/owned-directories.ts";
import { identify, RuntimeFiles } from "../common/runtime-files.ts";
import { type Directives, pathOf, readDirectives, settingIn } from "./redis-config-file.ts";
import type { Login } from "./redis-session.ts";

/** The local installation during one call of the agent. */
export class RedisHost {
  readonly call: AgentCall<RedisAction>;
  readonly files: RuntimeFiles;
  readonly owner: DataOwner;
  readonly settings: RedisSettings;
  /** The configuration file as it is now. The server may have started with another. */
  readonly configured: Directives;
  readonly #agent: string;

  constructor(call: AgentCall<RedisAction>, account: UnixAccount) {
    const [agent = "", resource = "", self = "", run = "", configFile = ""] = call.args;
    this.call = call;
    this.#agent = agent;
    this.files = new RuntimeFiles(run);
    this.owner = new DataOwner(account, call.env, call.guard);
    this.configured = readDirectives(configFile);
    this.settings = {
      resource,
      self,
      nodes: call.env["OCF_RESKEY_nodes"]?.match(/\S+/g) ?? [],
      configFile,
      timeoutMs: Number(call.env["OCF_RESKEY_CRM_meta_timeout"]) || 20_000,
    };
  }

  /** Undefined if the server does not run. The start time tells it from a later process with the same id. */
  pid(): number | undefined {
    const pid = Number(this.files.recall("pid"));
    return identify(pid) === `${pid}:${this.files.recall("started")}` ? pid : undefined;
  }

  /** That of the running server. */
  socket(): string {
    return this.files.recall("socket-path") ?? "";
  }

  /** The passwords that the server may have: the last known one, and the one in its file. Empty stands for none. */
  passwords(): string[] {
    const known = this.files.read("password", "latin1");
    const configured = this.configured.get("requirepass")?.[0] ?? "";
    return [...new Set([known ?? configured, configured])];
  }

  /** `user` is a replication user, for another node's server. */
  logins(user?: string): Login[] {
    const users = user === undefined ? ["default"] : ["default", user];
    return users.flatMap((name) => this.passwords().map((password) => ({ user: name, password })));
  }

  /** The settings that a demotion has set to 0, with their values. */
  closedPorts(): Readonly<Record<string, string>> {
    const pairs = this.files.recall("ports")?.match(/\S+/g) ?? [];
    return Object.fromEntries(pairs.map((each) => each.split("=")));
  }

  /** The agent's shell code needs it too. */
  rememberPassword(password: string): void {
    this.files.store("password", password, "latin1");
  }

  async launch(): Promise<void> {
    if (this.pid() !== undefined) return;
    this.files.forget("password");
    const socket = this.#chooseSocket();
    try {
      if (/\p{Cc}/u.test(socket)) throw new Error("the path of unixsocket has a control character");
      await this.#provideDirectoryOf(socket);
    } catch (error) {
      return this.files.remember("errors", errorText(error));
    }
    // The distribution's unit would have created this directory. The server runs without a pid file too.
    const pidFile = pathOf(this.configured.get("pidfile"));
    if (pidFile !== undefined) await succeeds(() => this.#provideDirectoryOf(pidFile));
    await this.runAgent("launch", socket);
  }

  /** CONFIG REWRITE saves the agent's own socket in the server's file, where it outlasts a rename or an upgrade. */
  #chooseSocket(): string {
    const directory = this.files.path("server");
    const configured = pathOf(this.configured.get("unixsocket"));
    const isAgents = configured?.startsWith(`${resolve(directory, "../..")}/redis-`);
    if (configured !== undefined && !isAgents) return configured;
    return `${lendDirectory(directory, this.owner.account)}/socket`;
  }

  #provideDirectoryOf(file: string): Promise<void> {
    const named = (): string[] => {
      const fromRoot = readDirectives(this.settings.configFile, (path) => !lesserWriterOf(path));
      return ["unixsocket", "pidfile"].map((name) => dirname(pathOf(fromRoot.get(name)) ?? ""));
    };
    const directory = dirname(resolve("/", settingIn(this.configured, "dir"), file));
    return provideDirectory(this.owner, directory, { runNames: ["redis", "valkey"], named });
  }

  /** Runs a part of the agent's shell code. */
  runAgent(...args: readonly string[]): Promise<ToolResult> {
    this.call.guard();
    return runTool([this.#agent, ...args], { env: this.call.env, fastPath: true });
  }
}
