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
import { RunnerSpawner } from "./runner-spawner.ts";

/** The minimum number of idle shells: a takeover starts an address and a service or two at once. */
const READY_MIN = 2;

/** Beyond this number of concurrent runs, the daemon starts agents directly. */
const RUNNERS_MAX = 64;

/** Delays the replacement of a busy shell, so that it does not compete with the run. */
const REFILL_MS = 100;

/** Idle shells beyond `READY_MIN` are closed after this time without activity. */
const CALM_MS = 60_000;

/** A pool of shells that run agents. It owns the directory with their named pipes. */
export class RunnerPool {
  readonly #directory: string;
  readonly #spawner: RunnerSpawner;
  readonly #all = new Set<RunnerShell>();
  #made = 0;
  #refill: NodeJS.Timeout | undefined;
  #calm: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `onSpawn` receives the pid of the spawner, which still has the daemon's priority. */
  constructor(directory: string, onSpawn: (pid: number) => void = () => undefined) {
    this.#directory = directory;
    this.#spawner = new RunnerSpawner(onSpawn);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#refillSoon();
  }

  /** Starts the first shell now. */
  prepare(): void {
    if (this.#all.size === 0) this.#add();
  }

  /** The number of idle shells. */
  get readyCount(): number {
    return this.#ready().length;
  }

  /**
   * Runs a program with exactly the given environment and no standard input. `onTaken` first
   * receives the shell's pid. Returns undefined if the caller must start the program directly:
   * either no shell can run it, or it does not look executable and a direct start will report why.
   */
  run(run: ShellRun, onTaken: (shell: number) => void): RunnerShell | undefined {
    const script = RunnerShell.scriptFor(run.program, run.env);
    if (script === undefined || !isProgram(run.program[0])) return undefined;
    const shell = this.#ready()[0] ?? (this.#all.size < RUNNERS_MAX ? this.#add() : undefined);
    shell?.run(script, run, onTaken);
    this.#refillSoon();
    return shell;
  }

  /** Closes all shells. Runs in progress continue. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#refill);
    clearTimeout(this.#calm);
    for (const shell of this.#all) shell.close();
    this.#all.clear();
    this.#spawner.close();
    // The spawner may still be creating pipes there.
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
    const shell = new RunnerShell(path, this.#spawner, () => this.#changed());
    this.#all.add(shell);
    return shell;
  }
}

/** The ctime of each program that passed the check, since monitors run the same programs repeatedly. */
const PROGRAMS = new Map<string, number>();
const PROGRAMS_MAX = 1_000;

/** An executable file with an interpreter that exists, or a binary. */
function isProgram(file: string): boolean {
  // Unlike mtime, ctime also reflects a change of mode (inode(7)).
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
