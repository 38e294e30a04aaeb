/* The CPU time that the node of an idle primary uses. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { pidsIn, run } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { nameOf } from "../../../src/tools/lab/process-tree.ts";
import { now } from "../../drills/databases/confirmed-writes.ts";
import { ManagedServers, type Manager } from "./managed-servers.ts";

/** Percent of one core, by program. */
export type Shares = Map<string, number>;

export interface IdleCost {
  /** From the kernel's accounts, which add a process that has exited to its parent. */
  readonly accounted: Shares;
  /** From perf, in a later window, since sampling has a cost. Empty without perf. */
  readonly sampled: Shares;
  readonly isDc: boolean;
}

const TICK_MS = 1_000 / Number(execFileSync("getconf", ["CLK_TCK"], { encoding: "utf8" }));
/** Lets the first checkpoint and most of V8's compilation pass. */
const WARM_UP_MS = 20_000;
const SAMPLE_NS = 1_000_000;

export async function measureIdle(manager: Manager, seconds: number): Promise<IdleCost> {
  const servers = new ManagedServers(manager);
  try {
    await servers.start();
    const { primary } = await servers.settled();
    const isDc = (await primary.report())?.dc === primary.name;
    await sleep(WARM_UP_MS);
    const accounted = await account(primary, seconds);
    return { accounted, sampled: await sample(primary, seconds / 3), isDc };
  } finally {
    servers.close();
  }
}

async function account({ namespace }: LabNode, seconds: number): Promise<Shares> {
  const [before, begun] = [usedMs(namespace), now()];
  await sleep(1_000 * seconds);
  const [after, elapsedMs] = [usedMs(namespace), now() - begun];
  const shares: Shares = new Map();
  for (const [name, ms] of after) add(shares, name, (100 * ms) / elapsedMs);
  for (const [name, ms] of before) add(shares, name, (-100 * ms) / elapsedMs);
  return shares;
}

function usedMs(namespace: string): Map<string, number> {
  const used = new Map<string, number>();
  for (const pid of pidsIn(namespace)) {
    const stat = readProc(pid, "stat");
    if (stat === "") continue;
    // Fields 14 to 17 of proc_pid_stat(5). The name before them may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const ms = (at: number): number => (Number(fields[at]) + Number(fields[at + 1])) * TICK_MS;
    const program = programOf(pid);
    add(used, program, ms(11));
    add(used, `exited children of ${program}`, ms(13));
  }
  return used;
}

/** An interpreter is named after its script. */
function programOf(pid: number): string {
  const name = nameOf(pid);
  const [, ...args] = readProc(pid, "cmdline").split("\0");
  const script = args.find((each) => /^\/\S+$/.test(each));
  if (name === "postgres" || script === undefined) return name;
  return `${name} ${script.split("/").slice(-2).join("/")}`;
}

async function sample({ namespace, directory }: LabNode, seconds: number): Promise<Shares> {
  const file = `${directory}/perf.data`;
  // perf refuses a process that has exited, so it gets only those that outlast a monitor.
  const earlier = pidsIn(namespace);
  await sleep(1_500);
  const pids = pidsIn(namespace).filter((pid) => earlier.includes(pid));
  const record = `perf record -qB -e cpu-clock -c ${SAMPLE_NS} -p ${pids} -o "$0" sleep ${seconds}`;
  const { stdout } = await run("sh", ["-c", `${record} && perf script -F comm -i "$0"`, file]);
  const shares: Shares = new Map();
  for (const name of stdout.match(/\S.*\S/g) ?? []) add(shares, name, SAMPLE_NS / seconds / 1e7);
  return shares;
}

function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}

function add(totals: Map<string, number>, name: string, amount: number): void {
  totals.set(name, (totals.get(name) ?? 0) + amount);
}
