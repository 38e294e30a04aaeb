/*
 * A driver serves one instance of a database, one call of its agent at a time; agents/lib/bash/driver-client is
 * the other end. It may be killed at any moment, and changes nothing without a call.
 *
 * A request is a line on stdin with fields that end in NUL: the driver's file, the caller's `PID:START-TIME`, the
 * action, and the engine's arguments. The driver answers with an empty line every second, and then `CODE REASON`.
 */
import { statSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Millis } from "../../core/units.ts";
import { readProc } from "../../io/process/proc-files.ts";
import { killGroup } from "../../io/process/process-group.ts";
import type { ActionResult, DatabaseAction } from "../../replication/database-actions.ts";
import type { ProcedureOf, StepTable } from "../../replication/step-procedure.ts";
import { identify } from "./runtime-files.ts";

export interface AgentCall<Action = DatabaseAction> {
  readonly action: Action;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Ends the driver if the caller has timed out or died. */
  guard(): void;
}

/** The same steps, which may be asynchronous. */
export type Driven<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Result | Promise<Result>
    : never;
};

/** In maintenance there are no calls, and the driver's session would block a smart shutdown. */
const IDLE_MS: Millis = 30_000;
const GUARD_MS: Millis = 50;
const HEARTBEAT_MS: Millis = 1_000;

export async function serveCalls<Action>(
  handle: (call: AgentCall<Action>) => Promise<ActionResult>,
): Promise<void> {
  const build = buildOf(process.argv[1]!);
  let idle = setTimeout(exitWithTools, IDLE_MS);
  for await (const line of createInterface(process.stdin)) {
    clearTimeout(idle);
    const [program = "", caller = "", action, ...args] = line.split("\0");
    // After an upgrade, the agent starts the new driver and repeats its call.
    if (buildOf(program) !== build) exitWithTools();
    const pid = Number.parseInt(caller, 10);
    const guard = (): void => {
      if (identify(pid) !== caller) exitWithTools();
    };
    const env = environmentOf(pid);
    guard();
    const timers = [
      setInterval(guard, GUARD_MS),
      setInterval(() => writeSync(1, "\n"), HEARTBEAT_MS),
    ];
    // An unexpected error ends the process, and the agent tries a new one.
    const { code, reason = "" } = await handle({
      action: action as Action,
      args,
      env,
      guard,
    });
    for (const timer of timers) clearInterval(timer);
    writeSync(1, `${code} ${reason.replaceAll("\n", " ").slice(0, 1_000)}\n`);
    idle = setTimeout(exitWithTools, IDLE_MS);
  }
}

export async function carryOut<Table extends StepTable<Table>, Result>(
  procedure: ProcedureOf<keyof Table, Result>,
  steps: Table,
  guard: () => void,
): Promise<Result> {
  let next = procedure.next();
  while (!next.done) {
    guard();
    next = procedure.next(await Reflect.apply(steps[next.value.name], steps, next.value.args));
  }
  return next.value;
}

/** Servers and jobs have their own process groups, and continue. */
function exitWithTools(): never {
  killGroup(process.pid);
  process.exit(1);
}

function buildOf(program: string): string {
  return [program, process.execPath]
    .map((path) => statSync(path, { throwIfNoEntry: false }))
    .map((each) => `${each?.dev} ${each?.ino} ${each?.mtimeMs}`)
    .join();
}

function environmentOf(pid: number): NodeJS.ProcessEnv {
  const entries = readProc(pid, "environ").split("\0").filter(Boolean);
  return Object.fromEntries(
    entries.map((each) => [each.slice(0, each.indexOf("=")), each.slice(each.indexOf("=") + 1)]),
  );
}
