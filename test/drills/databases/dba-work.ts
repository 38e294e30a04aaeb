/* The ordinary work of a database administrator (DBA), which precedes the faults of a round. */
import { execFileSync } from "node:child_process";
import { chownSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Random } from "../../../src/core/random.ts";
import type { Machine } from "../safety/lab-machine.ts";
import type { MachineRoom } from "../safety/machine-room.ts";
import { pick } from "../safety/safety-faults.ts";
import type { WritingClients } from "./writing-clients.ts";

/** Ends a condition. It is called again and again until the cluster has recovered, since a server may be down. */
export type Undo = () => Promise<unknown>;

export interface DbaContext {
  readonly room: MachineRoom;
  readonly clients: WritingClients;
  readonly machine: Machine;
  readonly primary: Machine;
  readonly random: Random;
  /** The condition lasts until the faults have ended. */
  readonly lasts: boolean;
  /** Waits until `findTrouble` finds none. Throws if that takes too long. */
  awaitNo(findTrouble: () => Promise<string | undefined>): Promise<void>;
  /** Waits until every copy follows and the status is good. */
  awaitRecovery(): Promise<void>;
}

interface Task<Result> {
  /** The role of the node that it needs, if any. */
  readonly on?: "primary" | "replica";
  /** How often it is drawn; by default 2. */
  readonly weight?: number;
  run(context: DbaContext): Promise<Result>;
}

export interface Dba {
  /** The changes to the example that the work needs. */
  editExample(example: string): string;
  readonly changes: Readonly<Record<string, Task<void>>>;
  /** Lasting conditions begin in this order, so one that locks the DBA out comes last. */
  readonly conditions: Readonly<Record<string, Task<Undo>>>;
}

export interface DbaEvent {
  readonly name: string;
  readonly target: "primary" | "replica" | "other replica";
  /** How long a condition lasts. Without it, the condition lasts until the faults have ended. */
  readonly ms?: number;
  readonly seed: number;
}

const CONDITION_MAX_MS = 6_000;

/** Draws three to seven changes and short conditions, and then up to two lasting conditions. */
export function drawWork({ changes, conditions }: Dba, random: Random): DbaEvent[] {
  const tasks = { ...changes, ...conditions };
  const weighted = Object.entries(tasks).flatMap(([name, { weight = 2 }]) =>
    Array.from({ length: weight }, () => name),
  );
  const draw = (name: string): DbaEvent => {
    const role = tasks[name]!.on ?? pick(["primary", "replica"] as const, random);
    const target = role === "primary" ? role : pick([role, "other replica"] as const, random);
    return { name, target, seed: random.below(2 ** 31) };
  };
  const short = Array.from({ length: 3 + random.below(5) }, () => ({
    ...draw(pick(weighted, random)),
    ms: 500 + random.below(CONDITION_MAX_MS),
  }));
  const names = Object.keys(conditions);
  const lasting = Array.from({ length: random.below(3) }, () => pick(names, random));
  return [...short, ...names.filter((name) => lasting.includes(name)).map(draw)];
}

export function describeDbaEvent({ name, target, ms }: DbaEvent): string {
  return `${ms === undefined ? "lasting " : ""}${name} on ${target}`;
}

/** Replaces a file from a repository, in which it was last changed a day ago. */
export function deploy({ room, random }: DbaContext, path: string, text: string): void {
  const source = join(room.lab.directory, "deployed");
  const { uid, gid } = statSync(path);
  const changedAt = new Date(Date.now() - 86_400_000);
  writeFileSync(source, text);
  chownSync(source, uid, gid);
  utimesSync(source, changedAt, changedAt);
  // cp overwrites the file, and rsync renames a new one. rsync would skip a file of the same size and time.
  if (random.below(2) === 0) execFileSync("cp", ["-p", source, path]);
  else execFileSync("rsync", ["-a", "--checksum", source, path]);
  execFileSync("sync", [path, dirname(path)]);
}

/** Runs a `paceline` command, which must succeed. */
export async function command({ machine, room }: DbaContext, ...args: string[]): Promise<void> {
  const line = `paceline ${args.join(" ")}`;
  room.note(`  ${line}`);
  const { code, stdout, stderr } = await machine.node.paceline(...args);
  if (code !== 0) throw new Error(`${line} exits with ${code}:\n${stdout}${stderr}`);
}
