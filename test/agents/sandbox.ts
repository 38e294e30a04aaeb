import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OWN_AGENT_DIR } from "../../src/io/agents/agent-lookup.ts";

export interface ActionResult {
  readonly rc: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A directory for the agents' state and, if asked for, two hosts on one wire. */
export class Sandbox {
  readonly dir = mkdtempSync(join(tmpdir(), "paceline-agents-"));
  readonly #namespaces: string[] = [];

  /** Runs an action of one of our agents, in a namespace if one is given. */
  action(
    agent: string,
    action: string,
    params: Readonly<Record<string, string>> = {},
    namespace?: string,
  ): ActionResult {
    const env = this.environment(params);
    const program = `${OWN_AGENT_DIR}/${agent}`;
    const prefix = namespace === undefined ? [] : ["ip", "netns", "exec", namespace];
    return run([...prefix, program, action], env);
  }

  /** The environment of an agent with these parameters. */
  environment(params: Readonly<Record<string, string>>): Record<string, string> {
    const env: Record<string, string> = {
      PATH: process.env["PATH"] ?? "/usr/sbin:/usr/bin:/sbin:/bin",
      HA_RSCTMP: this.dir,
      OCF_ROOT: "/usr/lib/ocf",
      OCF_RESOURCE_INSTANCE: "test",
    };
    for (const [name, value] of Object.entries(params)) {
      env[/^(OCF_|PACELINE_|PATH$)/.test(name) ? name : `OCF_RESKEY_${name}`] = value;
    }
    return env;
  }

  /** Creates a namespace, and returns its name. */
  host(suffix: string): string {
    const name = `pcl${process.pid}${suffix}`;
    ip(`netns add ${name}`);
    this.#namespaces.push(name);
    ip(`-n ${name} link set lo up`);
    return name;
  }

  /** Two namespaces, joined by a wire with the ends `eth0` and `eth1`, addresses .1 and .2. */
  wire(): [string, string] {
    const [a, b] = [this.host("a"), this.host("b")];
    ip(`-n ${a} link add eth0 type veth peer name eth1 netns ${b}`);
    const ends = [
      [a, "eth0", "1"],
      [b, "eth1", "2"],
    ] as const;
    for (const [name, nic, host] of ends) {
      ip(`-n ${name} link set ${nic} up`);
      ip(`-n ${name} addr add 10.9.0.${host}/24 dev ${nic}`);
      ip(`-n ${name} addr add fd09::${host}/64 dev ${nic} nodad`);
    }
    return [a, b];
  }

  close(): void {
    for (const name of this.#namespaces) spawnSync("ip", ["netns", "del", name]);
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** A search path on which nothing but these commands is found. */
export function pathWith(directory: string, commands: readonly string[]): string {
  mkdirSync(directory, { recursive: true });
  for (const command of commands) {
    const { stdout } = run(["sh", "-c", `command -v ${command}`], process.env);
    symlinkSync(stdout.trim(), join(directory, command));
  }
  return directory;
}

/**
 * A search path with a stand-in for ip(8). It runs the command `before` at each call, and answers the first
 * `interrupted` calls with nothing but ip's warning of an interrupted list.
 */
export function standInIp(directory: string, { interrupted = 0, before = ":" }): string {
  const bin = join(directory, "bin");
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, "left"), `${interrupted}\n`);
  const script = `#!/bin/sh
ip=$(PATH=\${PATH#*:} command -v ip)
[ "$1" = netns ] && exec "$ip" "$@"
${before}
read -r left <${bin}/left
[ "$left" = 0 ] && exec "$ip" "$@"
echo $((left - 1)) >${bin}/left
"$ip" "$@" >/dev/null
echo "Dump was interrupted and may be inconsistent." >&2
`;
  writeFileSync(join(bin, "ip"), script, { mode: 0o755 });
  return `${bin}:${process.env["PATH"]}`;
}

/** Runs ip(8) with these arguments; what it prints. */
export function ip(args: string): string {
  const { rc, stdout, stderr } = run(["ip", ...args.split(" ")], process.env);
  if (rc !== 0) throw new Error(`ip ${args}: ${stderr}`);
  return stdout;
}

/** Sets a kernel parameter of a namespace, given as NAME=VALUE. */
export function sysctl(namespace: string, setting: string): void {
  const [name = "", value] = setting.split("=");
  const command = `echo ${value} >/proc/sys/${name.replaceAll(".", "/")}`;
  const { rc, stderr } = run(["ip", "netns", "exec", namespace, "sh", "-c", command], process.env);
  if (rc !== 0) throw new Error(`${command}: ${stderr}`);
}

function run(command: string[], env: NodeJS.ProcessEnv): ActionResult {
  const [program, ...args] = command;
  const done = spawnSync(program!, args, { env, encoding: "utf8", timeout: 20_000 });
  // `ip` looks at all namespaces to name a veth's peer, and complains of one that another test is creating.
  const stderr = (done.stderr ?? "").replaceAll("Error: Peer netns reference is invalid.\n", "");
  return { rc: done.status ?? -1, stdout: done.stdout ?? "", stderr };
}

/** Waits for something that happens in the background. */
export async function until(condition: () => boolean): Promise<boolean> {
  for (let i = 0; i < 2_000; i++) {
    if (condition()) return true;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return condition();
}
