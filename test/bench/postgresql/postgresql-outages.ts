import { setTimeout as sleep } from "node:timers/promises";
import { Lab } from "../../../src/tools/lab/lab.ts";
import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { longestGapMs, now } from "../../drills/databases/confirmed-writes.ts";
import { serverPids } from "../../drills/databases/drilled-database.ts";
import { POSTGRESQL, query } from "../../drills/databases/drilled-postgresql.ts";
import { WritingClients } from "../../drills/databases/writing-clients.ts";
import { releaseSharedMemory } from "../../drills/safety/lab-machine.ts";

/** A program that runs PostgreSQL with synchronous replication on three nodes. */
export interface Manager {
  readonly name: string;
  readonly definition: string;
  /** The addresses to which clients write. */
  readonly hosts: readonly string[];
  /** The period of its checks. Faults come at any phase of it. */
  readonly cycleMs: number;
  boot(lab: Lab, node: LabNode): void;
  isSettled(primary: LabNode): Promise<boolean>;
  switchOver(primary: LabNode, replica: LabNode): Promise<{ code: number; stderr: string }>;
}

interface Scene {
  readonly lab: Lab;
  readonly manager: Manager;
  readonly primary: LabNode;
  /** A replica that confirms commits. */
  readonly replica: LabNode;
}

/** Each injects a fault, and may return a function that heals it. */
export const OUTAGES: Record<string, (scene: Scene) => Promise<() => void> | Promise<void>> = {
  "primary powered off": (scene) => powerOff(scene, scene.primary),
  "primary cut off": async ({ lab, primary }) => {
    lab.setCable(primary, false, 0);
    return () => lab.setCable(primary, true, 0);
  },
  "server process killed": async ({ primary }) => {
    process.kill(serverPids(POSTGRESQL, primary)[0]!, "SIGKILL");
  },
  "planned switchover": async ({ manager, primary, replica }) => {
    const { code, stderr } = await manager.switchOver(primary, replica);
    if (code !== 0) throw new Error(`the switchover failed: ${stderr}`);
  },
  "synchronous replica lost": (scene) => powerOff(scene, scene.replica),
};

const PATIENCE_MS = 180_000;

/** A fault that needs healing lasts at least this long, which is beyond paceline's grace period. */
const FAULT_MS = 8_000;

/** For each fault, the longest times without a confirmed write until all three copies were back. */
export async function measureOutages(
  manager: Manager,
  runs: number,
): Promise<Map<string, number[]>> {
  const results = new Map(Object.keys(OUTAGES).map((name) => [name, [] as number[]]));
  // Patroni sometimes fails to rewind a diverged replica. A new cluster then takes the remaining samples.
  const isComplete = () => [...results.values()].every(({ length }) => length === runs);
  for (let i = 0; i <= runs && !isComplete(); i++) await addSamples(manager, runs, results);
  if (!isComplete()) throw new Error(`${manager.name} did not complete ${runs} runs`);
  return results;
}

async function addSamples(
  manager: Manager,
  runs: number,
  results: Map<string, number[]>,
): Promise<void> {
  const ownPlaces = [POSTGRESQL.volume, ...POSTGRESQL.places];
  const lab = new Lab({
    nodes: ["node1", "node2", "node3"],
    definition: manager.definition,
    ownPlaces,
  });
  const clients = new WritingClients(lab, "postgresql", 10);
  try {
    for (const node of lab.nodes) {
      POSTGRESQL.install(node.host!);
      boot(lab, manager, node);
    }
    await poll("all servers admit clients", async () =>
      (await Promise.all(lab.nodes.map(POSTGRESQL.admitClients))).every(Boolean),
    );
    for (const host of manager.hosts) clients.ensure(host, lab.clientNamespace, host);
    for (let run = 0; run < runs; run++) {
      for (const [name, inject] of Object.entries(OUTAGES)) {
        if (results.get(name)!.length > run) continue;
        const scene = await settled(lab, manager);
        await sleep(1_000 + (manager.cycleMs * (run + Math.random())) / runs);
        const begun = now();
        const heal = await inject(scene);
        await sleep(heal === undefined ? 1_000 : FAULT_MS);
        await nextWrite(clients);
        heal?.();
        await settled(lab, manager);
        await nextWrite(clients);
        const ms = longestGapMs(clients.confirmed, begun);
        process.stderr.write(`${manager.name}, ${name}: ${Math.round(ms)} ms\n`);
        results.get(name)!.push(ms);
      }
    }
  } catch (error) {
    const logs = lab.nodes.map((node) => `--- ${node.name}\n${node.logTail(30)}\n`);
    process.stderr.write(`${manager.name} failed: ${error}\n${logs.join("")}`);
    process.exitCode = 1;
  } finally {
    for (const { namespace } of lab.nodes) releaseSharedMemory(namespace);
    lab.close();
  }
}

function boot(lab: Lab, manager: Manager, node: LabNode): void {
  POSTGRESQL.boot!(node.host!);
  lab.setCable(node, true, 0);
  manager.boot(lab, node);
}

async function powerOff({ lab, manager }: Scene, node: LabNode): Promise<() => void> {
  lab.setCable(node, false, 0);
  releaseSharedMemory(node.namespace);
  await node.crash();
  return () => boot(lab, manager, node);
}

async function nextWrite({ confirmed }: WritingClients): Promise<void> {
  const since = now();
  await until(
    "a write is confirmed",
    async () => (confirmed.at(-1)?.sentAt ?? 0) > since,
    PATIENCE_MS,
  );
}

function settled(lab: Lab, manager: Manager): Promise<Scene> {
  const sql = "select client_addr, sync_state from pg_stat_replication where state = 'streaming'";
  return poll(`${manager.name} has a primary with two replicas`, async () => {
    for (const primary of lab.nodes) {
      const rows = await query(primary, sql);
      const replica = lab.nodes[Number(/(\d)\|(sync|quorum)/.exec(rows)?.[1]) - 1];
      if (rows.split("\n").length !== 2 || replica === undefined) continue;
      if (await manager.isSettled(primary)) return { lab, manager, primary, replica };
    }
    return undefined;
  });
}

/** Polls slowly, to leave the processors to the servers. */
function poll<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
  return until(what, async () => (await ask()) || (await sleep(1_000, undefined)), PATIENCE_MS);
}
