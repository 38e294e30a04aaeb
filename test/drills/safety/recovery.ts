import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ProblemCode } from "../../../src/health/catalogue/catalogue.ts";
import type { JudgedStatus } from "../../../src/health/problems.ts";
import { type Operator, type Settings, settingsIn } from "./lab-operator.ts";
import { findSecondWriter } from "./ledger.ts";
import type { MachineRoom } from "./machine-room.ts";
import { ADDRESS, WRITERS } from "./safety-definition.ts";

/** Ends a run that hangs. This is no assertion about speed. */
const RECOVERY_MS = 120_000;

/** The operator reads the status at this interval. */
const PATIENCE_MS = 30_000;

/** A service whose last write is older than this is not running. */
const FRESH_MS = 500;

/** The commands that end the waits listed in the manual's `guarantees`, the harmless one first. */
const DOCUMENTED_COMMANDS = [/paceline (fence on node\d)/, /paceline (node recover)/];

/**
 * Waits until every service writes, all nodes agree and `status --check` passes everywhere. Returns the
 * agreed settings. Throws if there ever were two writers, or if the cluster does not recover.
 */
export async function awaitRecovery(room: MachineRoom, operator: Operator): Promise<Settings> {
  const begun = Date.now();
  let statusReadAt = begun;
  for (;;) {
    const outcome = await observe(room);
    checkWriters(room);
    if (typeof outcome !== "string") return outcome;
    if (Date.now() - begun > RECOVERY_MS) throw new Error(`no recovery: ${outcome}`);
    if (Date.now() - statusReadAt > PATIENCE_MS) {
      statusReadAt = Date.now();
      await followAdvice(room, operator);
    }
    await sleep(outcome.includes("--check") ? 2_000 : 500);
  }
}

/** Throws if there ever were two writers. */
export function checkWriters(room: MachineRoom): void {
  for (const name of WRITERS) {
    const writers = findSecondWriter(room.ledger(name));
    if (writers !== undefined) throw new Error(`two writers of ${name}: ${writers}`);
  }
}

/** Returns the settings of a cluster that has recovered, or else a description of its trouble. */
async function observe(room: MachineRoom): Promise<Settings | string> {
  const seen: Settings[] = [];
  for (const { node, name, isSwitchedOn } of room.machines) {
    if (!isSwitchedOn) return `${name} is switched off`;
    const report = await node.report();
    const definition = await node.ask({ method: "config-show" });
    if (report === undefined || definition === undefined) return `${name} does not answer`;
    const absent = report.nodes.find(({ state }) => state !== "online" && state !== "standby");
    if (absent !== undefined) return `${name} sees ${absent.name} as ${absent.state}`;
    if (report.dc === null || report.transition.state !== "idle") return `${name} has not settled`;
    seen.push(settingsIn(report, definition.text));
  }
  const settings = seen[0]!;
  if (!seen.every((each) => isDeepStrictEqual(each, settings))) {
    return `the nodes disagree: ${JSON.stringify(seen)}`;
  }
  return (await serviceTrouble(room, settings)) ?? (await failedCheck(room)) ?? settings;
}

async function serviceTrouble(room: MachineRoom, settings: Settings): Promise<string | undefined> {
  for (const name of WRITERS) {
    const since = Date.now() - FRESH_MS;
    const last = room.ledger(name).at(-1);
    const writer = last !== undefined && last.at > since ? last.node : undefined;
    const isWanted = name !== "job" || settings.job === "start";
    if (isWanted !== (writer !== undefined)) return `${name} writes on ${writer ?? "no node"}`;
    if (writer === "node2" && settings.standby === "standby") return `${name} writes in standby`;
  }
  const holder = room.ledger("db").at(-1)?.node;
  for (const { node, name } of room.machines) {
    const hasAddress = await node.hasAddress(ADDRESS);
    if (hasAddress !== (name === holder)) return `the address on ${name} does not follow db`;
  }
  return undefined;
}

/** Describes a failing `status --check`, unless all of its errors have the code `expected`. */
export async function failedCheck(
  room: MachineRoom,
  expected?: ProblemCode,
): Promise<string | undefined> {
  for (const { node, name } of room.machines) {
    const { code, stdout } = await node.paceline("status", "--check", "--json");
    const { problems = [] }: Partial<JudgedStatus> = JSON.parse(stdout || "{}");
    const errors = problems.filter(({ severity }) => severity === "error");
    if (errors.length > 0 && errors.every((each) => each.code === expected)) continue;
    if (code !== 0)
      return `status --check exits ${code} on ${name}:\n${JSON.stringify(errors, null, 2)}`;
  }
  return undefined;
}

async function followAdvice(room: MachineRoom, operator: Operator): Promise<void> {
  for (const machine of room.machines) {
    const { stdout } = await machine.node.paceline("status");
    room.note(`status on ${machine.name}:\n${stdout}`);
    // A blackout in the middle of a reboot leaves its target off. `node recover` is advised only if that cannot start.
    const wanted = room.machine(/start (node\d); to continue without it/.exec(stdout)?.[1]);
    if (wanted?.isSwitchedOn === false) {
      room.note(`the operator switches ${wanted.name} on`);
      wanted.isSwitchedOn = true;
      room.count("waits for an operator");
      return;
    }
    const command = DOCUMENTED_COMMANDS.map((each) => each.exec(stdout)?.[1]).find(Boolean);
    if (command !== undefined && (await operator.run(machine, [...command.split(" "), "--yes"]))) {
      room.count("waits for an operator");
      return;
    }
  }
}
