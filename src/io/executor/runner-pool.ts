import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  statSync,
} from "node:fs";
import { RunnerShell, type ShellRun } from "./runner-shell.ts";
import { RunnerNursery } from "./runner-spawner.ts";

/** So many wait always: a takeover starts an address and a service or two at once. */
const READY_MIN = 2;

/** Far more agents than this at once is not meant to be: further ones go the ordinary way. */
const RUNNERS_MAX = 64;

/** After one was taken, the next is made when what it was taken for is out of the way. */
const REFILL_MS = 100;

/** What is more than `READY_MIN` was wanted lately, and is let go after so long a calm. */
const CALM_MS = 60_000;

/** Shells that wait to run agents, in a directory of their own for their named pipes. */
export class RunnerPool {
  readonly #directory: string;
  readonly #nursery: RunnerNursery;
  readonly #all = new Set<RunnerShell>();
  #made = 0;
  #refill: NodeJS.Timeout | undefined;
  #calm: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `onMade` is called with the process that starts all others, which has the daemon's own priority as yet. */
  constructor(directory: string, onMade: (pid: number) => void = () => undefined) {
    this.#directory = directory;
    this.#nursery = new RunnerNursery(onMade);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#refillSoon();
  }

  /** Makes the first shell now. */
  prepare(): void {
    if (this.#all.size === 0) this.#add();
  }

  /** Those that can take a run now. */
  get readyCount(): number {
    return this.#ready().length;
  }

  /**
   * Runs a program with these variables and no others, and no standard input. Undefined if it must be
   * started in the ordinary way: a shell can't run it, or it looks as if it could not be
   * started (the ordinary way then shows why). `onTaken` is called with the shell first.
   */
  run(run: ShellRun, onTaken: (shell: number) => void): RunnerShell | undefined {
    const script = RunnerShell.scriptFor(run.program, run.env);
    if (script === undefined || !isProgram(run.program[0])) return undefined;
    const shell = this.#ready()[0] ?? (this.#all.size < RUNNERS_MAX ? this.#add() : undefined);
    shell?.run(script, run, onTaken);
    this.#refillSoon();
    return shell;
  }

  /** Lets those that wait go. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#refill);
    clearTimeout(this.#calm);
    for (const shell of this.#all) shell.close();
    this.#all.clear();
    this.#nursery.close();
    // A shell that has just begun may still be making its pipes there.
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 5 });
  }

  #ready(): RunnerShell[] {
    return [...this.#all].filter((shell) => shell.isIdle);
  }

  #changed(): void {
    for (const shell of this.#all) if (shell.isGone) this.#all.delete(shell);
    this.#refillSoon();
    if (this.#isClosed || this.#all.size <= READY_MIN) return;
    clearTimeout(this.#calm);
    this.#calm = setTimeout(() => {
      for (const shell of this.#ready().slice(READY_MIN)) shell.close();
    }, CALM_MS);
    this.#calm.unref();
  }

  #refillSoon(): void {
    if (this.#isClosed || this.#refill !== undefined || this.readyCount >= READY_MIN) return;
    this.#refill = setTimeout(() => {
      this.#refill = undefined;
      if (this.readyCount < READY_MIN) this.#add();
    }, REFILL_MS);
    this.#refill.unref();
  }

  #add(): RunnerShell {
    this.#made += 1;
    const path = `${this.#directory}/${this.#made}`;
    const shell = new RunnerShell(path, this.#nursery, () => this.#changed());
    this.#all.add(shell);
    return shell;
  }
}

/** Programs that were looked into, with the time of their last change: a monitor runs the same one forever. */
const PROGRAMS = new Map<string, number>();
const PROGRAMS_MAX = 1_000;

/** An executable file with an interpreter that exists, or a binary. */
function isProgram(file: string): boolean {
  // Of the inode: it grows with a change of the mode, too (inode(7)).
  const changedAt = statSync(file, { throwIfNoEntry: false })?.ctimeMs;
  if (changedAt === undefined) return false;
  if (PROGRAMS.get(file) === changedAt) return true;
  if (!canBeRun(file)) return false;
  if (PROGRAMS.size >= PROGRAMS_MAX) PROGRAMS.clear();
  PROGRAMS.set(file, changedAt);
  return true;
}

function canBeRun(file: string): boolean {
  const head = Buffer.alloc(256);
  try {
    accessSync(file, constants.X_OK);
    const handle = openSync(file, "r");
    try {
      readSync(handle, head, 0, head.length, 0);
    } finally {
      closeSync(handle);
    }
  } catch {
    return false;
  }
  const start = head.toString("latin1");
  if (start.startsWith("\x7fELF")) return true;
  const interpreter = /^#!\s*(\/\S+)/.exec(start)?.[1];
  return interpreter !== undefined && existsSync(interpreter);
}
