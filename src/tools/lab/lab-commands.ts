import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { spawnBound } from "./at-end.ts";
import { allPids, tryKill } from "./process-tree.ts";

/** A shell command that succeeds if everything that a lab does to the system works here. */
export const LAB_PROBE = `set -e; name=pcl$$probe
  ip netns add $name; trap 'ip netns del $name' EXIT
  ip -n $name link add br0 type bridge
  ip -n $name link add port master br0 type veth peer name eth0
  ip netns exec $name unshare --mount mount --bind /etc/hosts /etc/hosts`;

/** Whether this process can make the network namespaces and mounts of a lab. */
export function canMakeNamespaces(): boolean {
  return spawnSync("sh", ["-c", LAB_PROBE], { stdio: "ignore" }).status === 0;
}

/** Whether a program exists, given its absolute path or its name in PATH. */
export function isInstalled(name: string): boolean {
  const directories = (process.env["PATH"] ?? "").split(delimiter);
  return directories.some((directory) => existsSync(resolve(directory, name)));
}

/** Polls until `ask` returns a result; throws after the timeout. */
export async function until<T>(
  what: string,
  ask: () => Promise<T | undefined | false>,
  timeoutMs = 30_000,
): Promise<T> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const answer = await ask();
    if (answer !== undefined && answer !== false) return answer;
    if (Date.now() > deadline) throw new Error(`not within ${timeoutMs} ms: ${what}`);
    await sleep(50);
  }
}

/** Runs a command, which is killed if this process ends. A nonzero exit code does not reject. */
export async function run(
  command: string,
  args: readonly string[],
): Promise<{ code: number; stdout: string; stderr: string }> {
  return await new Promise((done, fail) => {
    const child = spawnBound(command, args, { stdio: ["ignore", "pipe", "pipe"] });
    let stdout = "";
    let stderr = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    child.once("error", fail);
    child.once("close", (code) => done({ code: code ?? -1, stdout, stderr }));
  });
}

/** Runs `ip`, and throws with its error output if it fails. */
export function ip(...args: string[]): void {
  execFileSync("ip", args, { stdio: ["ignore", "ignore", "pipe"] });
}

/** The sorted process ids in a namespace; empty if it does not exist. */
export function pidsIn(namespace: string): number[] {
  const wanted = identityOf(fileOf(namespace));
  if (wanted === undefined) return [];
  return allPids().filter((pid) => identityOf(`/proc/${pid}/ns/net`) === wanted);
}

/** Kills all processes in a namespace and removes it, if it exists. */
export function removeNamespace(namespace: string): void {
  const deadline = Date.now() + EMPTIED_MS;
  while (existsSync(fileOf(namespace))) {
    const pids = pidsIn(namespace);
    for (const pid of pids) tryKill(pid);
    const isLate = Date.now() > deadline;
    // A killed process may just have forked, so wait for an empty listing.
    if (pids.length === 0 || isLate) tryIp("netns", "del", namespace);
    if (isLate) return;
    if (pids.length > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  }
}

/** A process that is waiting for disk I/O cannot be killed until that completes. */
const EMPTIED_MS = 5_000;

/** Runs `ip` and ignores failures, which Ctrl-C can also cause. */
function tryIp(...args: string[]): void {
  try {
    ip(...args);
  } catch {
    // The namespace is already gone, or the caller retries.
  }
}

function fileOf(namespace: string): string {
  return `/run/netns/${namespace}`;
}

/** The device and inode that identify a namespace; undefined if it does not exist. */
function identityOf(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path);
    return `${dev}:${ino}`;
  } catch {
    return undefined;
  }
}
