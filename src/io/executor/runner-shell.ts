import { closeSync, constants as files, openSync, readSync, rmSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { constants as system } from "node:os";
import { note } from "../../core/note.ts";
import { shellWord } from "../../core/shell-word.ts";
import { AGENT_PROCESS_VARIABLE } from "../agents/agent-orphans.ts";
import { helperWatch } from "../process/helper-watch.ts";
import { killGroup } from "../process/process-group.ts";
import { byLine, type OutputTail } from "../process/process-output.ts";
import { PIPES, type RunnerSpawner } from "./runner-spawner.ts";

/** A run in a runner shell. The last callback is one of `onEnd`, `onRefused` and `onLost`. */
export interface ShellRun {
  readonly program: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
  readonly stdout: OutputTail;
  readonly stderr: OutputTail;
  /** The process leads a session of its own. */
  readonly onStarted: (pid: number) => void;
  readonly onEnd: (code: number | null, signal: NodeJS.Signals | null) => void;
  /** The shell did not start the program; the caller must start it directly. */
  readonly onRefused: () => void;
  /** The shell died, and the program's state is unknown. */
  readonly onLost: () => void;
}

/** A script must fit into the pipe in one write. */
const SCRIPT_MAX = 32 * 1024;

/** A pipe holds 64 KB (pipe(7)); a program that prints more blocks until the pipe is read. */
const DRAIN_EVERY_MS = 20;

/** How long to wait after the exit for other processes that hold the output pipes. */
const LEFT_BEHIND_MS = 25;

/** How long to wait for a killed shell, which keeps its pipes open while it is blocked in the kernel. */
const KILLED_MS = 1_000;

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;
const BUFFER = Buffer.allocUnsafe(64 * 1024);
const SETSID = "/usr/bin/setsid";

/** If the daemon no longer listens, the answer fails and the program does not run. */
const BEGIN = `read -r stat </proc/self/stat; set -- $stat; echo b $1 >&5 || exit; exec 5>&-; export ${AGENT_PROCESS_VARIABLE}=$1:\${22}`;

/**
 * A shell that runs one program at a time.
 *
 * It reads commands from a named pipe. For each run, a subshell sets the environment and execs the
 * program, with output to two more pipes. The shell answers `b PID` at the start and `e CODE` at
 * the end. Any other line means that a signal killed the program (both dash and bash print one). If
 * the output pipes stay open after the exit, the program has left a process behind, and the shell
 * is not reused.
 */
export class RunnerShell {
  readonly #path: string;
  readonly #onChange: () => void;
  #pid: number | undefined;
  #commands: number | undefined;
  #answers: Socket | undefined;
  #outputs: readonly [number, number] | undefined;
  #isEnded = false;
  #isClosed = false;
  #signalled = false;
  #hasBegun = false;
  #unwatch: (() => void) | undefined;
  #run: ShellRun | undefined;
  /** Starts a run that was assigned before the shell was ready. */
  #waiting: (() => void) | undefined;
  #open: { readonly handle: number; readonly tail: OutputTail; isOpen: boolean }[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** `path` is the prefix of the named pipes. `onChange` is called when the shell becomes idle or exits. */
  constructor(path: string, spawner: RunnerSpawner, onChange: () => void) {
    this.#path = path;
    this.#onChange = onChange;
    spawner.make(path, {
      onPipes: (begin) => {
        if (this.#isClosed || !this.#openPipes()) this.#ended();
        else begin();
      },
      onRefused: () => this.#ended(),
    });
  }

  /** Undefined until the shell is ready. */
  get pid(): number | undefined {
    return this.#pid;
  }

  get isIdle(): boolean {
    return this.#pid !== undefined && this.#run === undefined && !this.#isEnded && !this.#isClosed;
  }

  /** The shell accepts no more runs. */
  get isGone(): boolean {
    return this.#isEnded || (this.#isClosed && this.#run === undefined);
  }

  /** Returns the script that execs the program, or undefined if a shell cannot run it. */
  static scriptFor(
    program: readonly string[],
    env: Readonly<Record<string, string>>,
  ): string | undefined {
    if (!Object.keys(env).every((name) => NAME.test(name))) return undefined;
    const exports = Object.entries(env).map(
      ([name, value]) => `export ${name}=${shellWord(value)}`,
    );
    const script = `${exports.join("\n")}\nexec ${SETSID} ${program.map(shellWord).join(" ")} </dev/null`;
    return script.length > SCRIPT_MAX || script.includes("\0") ? undefined : script;
  }

  /**
   * Runs a script from `scriptFor` as soon as the shell is ready. `onTaken` receives the shell's
   * pid just before.
   */
  run(script: string, run: ShellRun, onTaken: (shell: number) => void): void {
    this.#run = run;
    this.#answers?.ref();
    const begin = (): void => {
      onTaken(this.#pid!);
      this.#begin(script, run);
    };
    if (this.#pid === undefined) this.#waiting = begin;
    else begin();
  }

  #begin(script: string, run: ShellRun): void {
    this.#waiting = undefined;
    this.#signalled = false;
    const [out, err] = this.#outputs!;
    this.#open = [
      { handle: out, tail: run.stdout, isOpen: true },
      { handle: err, tail: run.stderr, isOpen: true },
    ];
    const [, , to, errorsTo] = PIPES.map((name) => shellWord(`${this.#path}.${name}`));
    // Open read-write first; otherwise the shell would block if the daemon has just died (fifo(7)).
    // The shell keeps a read end of each pipe, so that SIGPIPE does not kill a program that outlives the daemon.
    const readers = `exec 3<>${to} 4<>${errorsTo} 6<${to} 7<${errorsTo} 3<&- 4<&-`;
    const output = `exec 5>&1 >${to} 2>${errorsTo} 6<&- 7<&-`;
    if (this.#say(`${readers}; ( ${output}\n${BEGIN}\n${script} )\necho e $?\n`)) return;
    // The shell runs none of the script until it has read the closing parenthesis.
    this.close();
    this.#finish(run.onRefused);
  }

  /**
   * Returns false after a partial write. The pipe of an idle shell is empty and larger than any
   * script, unless the user has very many pipes (pipe(7), pipe-user-pages-soft).
   */
  #say(text: string): boolean {
    try {
      return writeSync(this.#commands!, text) === Buffer.byteLength(text);
    } catch {
      return false;
    }
  }

  /** Kills the shell, so that it cannot begin a run that the daemon has given up. */
  abandon(): void {
    if (this.#isEnded) return;
    this.close();
    // The end of its answers shows whether the run had begun.
    if (this.#pid === undefined) setImmediate(() => this.#ended());
    else {
      killGroup(this.#pid);
      setTimeout(() => setImmediate(() => this.#ended()), KILLED_MS).unref();
    }
  }

  /** Only this shell can report the exit status of a program that has begun, so it gets one chance to continue. */
  #recover(): void {
    if (this.#hasBegun && !this.#isClosed) {
      this.close();
      killGroup(this.#pid, "SIGCONT");
    } else this.abandon();
  }

  /** Lets the shell exit after its current run. */
  close(): void {
    this.#isClosed = true;
    if (this.#commands !== undefined) closeSync(this.#commands);
    this.#commands = undefined;
    for (const name of PIPES) rmSync(`${this.#path}.${name}`, { force: true });
  }

  /**
   * Opens our ends before the shell opens its own, so that neither blocks. Polling reports no end
   * of file on a pipe that has not had a writer yet (pipe_poll in the kernel's fs/pipe.c).
   */
  #openPipes(): boolean {
    const [commands, answers, out, err] = PIPES.map((name) => `${this.#path}.${name}`) as [
      string,
      string,
      string,
      string,
    ];
    const toRead = files.O_RDONLY | files.O_NONBLOCK;
    try {
      this.#commands = openSync(commands, files.O_RDWR | files.O_NONBLOCK);
      this.#outputs = [openSync(out, toRead), openSync(err, toRead)];
      this.#answers = new Socket({
        fd: openSync(answers, toRead),
        readable: true,
        writable: false,
      });
    } catch {
      return false;
    }
    this.#answers.on(
      "data",
      byLine((line) => this.#onLine(line)),
    );
    this.#answers.on("error", () => undefined).on("close", () => this.#ended());
    if (this.#run === undefined) this.#answers.unref();
    return this.#say("echo r $$\n");
  }

  #onLine(line: string): void {
    const [verb, value] = line.split(" ");
    if (verb === "r") {
      this.#pid = Number(value);
      this.#unwatch = helperWatch.whenHung("runner shell", this.#pid, () => this.#recover());
      if (this.#waiting === undefined) this.#onChange();
      else this.#waiting();
    } else if (verb === "b" && /^\d+$/.test(value ?? "")) {
      this.#hasBegun = true;
      this.#timer = setInterval(() => this.#drain(), DRAIN_EVERY_MS);
      this.#run?.onStarted(Number(value));
    } else if (verb === "e" && /^\d+$/.test(value ?? "")) this.#exited(Number(value));
    else this.#signalled = true;
  }

  #exited(status: number): void {
    const run = this.#run;
    if (run === undefined) return;
    clearInterval(this.#timer);
    const signal = this.#signalled ? signalOf(status - 128) : undefined;
    const end = (): void => {
      if (signal === undefined) run.onEnd(status, null);
      else run.onEnd(null, signal);
    };
    if (this.#drain() || this.#isClosed) {
      this.#finish(end);
      return;
    }
    this.#timer = setTimeout(() => {
      if (!this.#drain()) this.close();
      this.#finish(end);
    }, LEFT_BEHIND_MS);
  }

  #finish(tell: () => void): void {
    this.#open = [];
    this.#hasBegun = false;
    this.#run = undefined;
    // An idle shell must not keep the daemon from exiting.
    this.#answers?.unref();
    tell();
    this.#onChange();
  }

  #ended(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    clearInterval(this.#timer);
    this.#unwatch?.();
    const run = this.#run;
    if (!this.#isClosed && this.#pid !== undefined) {
      const message = `the runner shell (process ${this.#pid}) ended: replacing it`;
      helperWatch.onNote(note("warn", "helper-ended", message));
    }
    this.close();
    if (run === undefined) this.#onChange();
    else this.#finish(this.#hasBegun ? run.onLost : run.onRefused);
    this.#answers?.destroy();
    for (const handle of this.#outputs ?? []) closeSync(handle);
    this.#outputs = undefined;
  }

  /** Reads the available output. Returns true when no writer is left. */
  #drain(): boolean {
    for (const output of this.#open) if (output.isOpen) output.isOpen = readAll(output);
    return this.#open.every(({ isOpen }) => !isOpen);
  }
}

/** Returns false at the end of file, which means that no writer is left (pipe(7)). */
function readAll({
  handle,
  tail,
}: {
  readonly handle: number;
  readonly tail: OutputTail;
}): boolean {
  try {
    for (;;) {
      const size = readSync(handle, BUFFER);
      if (size === 0) return false;
      tail.push(BUFFER.subarray(0, size));
    }
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EAGAIN";
  }
}

function signalOf(number: number): NodeJS.Signals | undefined {
  const found = Object.entries(system.signals).find(([, value]) => value === number);
  return found?.[0] as NodeJS.Signals | undefined;
}
