import { closeSync, constants as files, openSync, readSync, rmSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { constants as system } from "node:os";
import { AGENT_PROCESS_VARIABLE } from "../agents/agent-orphans.ts";
import { helperWatch } from "../process/helper-watch.ts";
import { killGroup } from "../process/process-group.ts";
import { byLine, type OutputTail } from "../process/process-output.ts";
import { shellWord } from "../process/shell-word.ts";
import { PIPES, type RunnerNursery } from "./runner-spawner.ts";

/** What a run in a runner shell tells; `onEnd` or `onLost` comes once, as the last. */
export interface ShellRun {
  readonly program: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
  readonly stdout: OutputTail;
  readonly stderr: OutputTail;
  /** The process leads a session of its own. */
  readonly onStarted: (pid: number) => void;
  readonly onEnd: (code: number | null, signal: NodeJS.Signals | null) => void;
  /** The shell could not begin it: it has to be started in another way. */
  readonly onRefused: () => void;
  /** The shell itself died; what became of the program is unknown. */
  readonly onLost: () => void;
}

/** More than this goes the ordinary way: it must fit into a pipe at once. */
const SCRIPT_MAX = 32 * 1024;

/** A pipe holds 64 KB (pipe(7)): a program that prints more waits until it was emptied. */
const DRAIN_EVERY_MS = 20;

/** After the program's exit: how long others that hold its output may still write. */
const LEFT_BEHIND_MS = 25;

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;
const BUFFER = Buffer.allocUnsafe(64 * 1024);
const SETSID = "/usr/bin/setsid";

/** If the daemon no longer listens, the answer fails and the program does not run. */
const BEGIN = `read -r stat </proc/self/stat; set -- $stat; echo b $1 >&5 || exit; exec 5>&-; export ${AGENT_PROCESS_VARIABLE}=$1:\${22}`;

/**
 * A shell that runs one program after another.
 *
 * It reads its commands from a named pipe: per run a subshell that sets the variables and becomes the
 * program, with output to two further ones. It answers `b PID` when that begins, and `e CODE` at the end;
 * anything else it says is the signal that killed the program (both dash and bash name it). Nobody
 * else has the pipes for output, so their end tells whether the program left a process behind that still
 * writes: then the shell is not used again.
 */
export class RunnerShell {
  readonly #path: string;
  readonly #onChange: () => void;
  #pid: number | undefined;
  #commands: number | undefined;
  #answers: Socket | undefined;
  #outputs: readonly [number, number] | undefined;
  #isEnded = false;
  #isSpoilt = false;
  #signalled = false;
  #hasBegun = false;
  #unwatch: (() => void) | undefined;
  #run: ShellRun | undefined;
  /** Begins the run that it was given before it was ready. */
  #waiting: (() => void) | undefined;
  #open: { readonly handle: number; readonly tail: OutputTail; isOpen: boolean }[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** `path`: where its named pipes are made. `onChange`: it is ready for a run, or gone. */
  constructor(path: string, nursery: RunnerNursery, onChange: () => void) {
    this.#path = path;
    this.#onChange = onChange;
    nursery.make(path, {
      onPipes: (begin) => {
        if (this.#isSpoilt || !this.#openPipes()) this.#ended();
        else begin();
      },
      onRefused: () => this.#ended(),
    });
  }

  /** Its process, once it is ready. */
  get pid(): number | undefined {
    return this.#pid;
  }

  /** Whether it can take a run now. */
  get isIdle(): boolean {
    return this.#pid !== undefined && this.#run === undefined && !this.#isEnded && !this.#isSpoilt;
  }

  /** It takes no further run. */
  get isGone(): boolean {
    return this.#isEnded || (this.#isSpoilt && this.#run === undefined);
  }

  /** What turns a shell into such a program; undefined if nothing can. */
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
   * Runs a program, as soon as it can; `script` is what `scriptFor` gave for it. One at a time. `onTaken` is
   * called just before, with the shell's process.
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
    // Opened for reading too at first: else a daemon that just died would hold the shell up (fifo(7)).
    const output = `exec 3<>${to} 4<>${errorsTo} 5>&1 >${to} 2>${errorsTo} 3<&- 4<&-`;
    if (this.#say(`( ${output}\n${BEGIN}\n${script} )\necho e $?\n`)) return;
    // Without its closing parenthesis nothing of the script was run.
    this.close();
    this.#finish(run.onRefused);
  }

  /**
   * Whether all of it was taken: the pipe is empty while the shell waits, and larger than any script, unless the
   * user has very many pipes (pipe(7), pipe-user-pages-soft).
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
    else killGroup(this.#pid);
  }

  /** Only this shell can report the exit status of a program that has begun, so it finishes that run. */
  #recover(): void {
    if (this.#hasBegun) {
      this.close();
      killGroup(this.#pid, "SIGCONT");
    } else this.abandon();
  }

  /** Ends it when what it runs has ended. */
  close(): void {
    this.#isSpoilt = true;
    if (this.#commands !== undefined) closeSync(this.#commands);
    this.#commands = undefined;
    for (const name of PIPES) rmSync(`${this.#path}.${name}`, { force: true });
  }

  /**
   * Before the shell opens its ends, so that neither waits for the other. A pipe that nobody has written to
   * yet is not at its end for those who wait for input (pipe_poll in the kernel's fs/pipe.c).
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
      this.#unwatch = helperWatch.whenStopped("runner shell", this.#pid, () => this.#recover());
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
    if (this.#drain() || this.#isSpoilt) {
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
    // A shell that waits must not keep the daemon from ending.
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
    this.close();
    if (run === undefined) this.#onChange();
    else this.#finish(this.#hasBegun ? run.onLost : run.onRefused);
    this.#answers?.destroy();
    for (const handle of this.#outputs ?? []) closeSync(handle);
    this.#outputs = undefined;
  }

  /** Reads what there is; true once nobody can write any more. */
  #drain(): boolean {
    for (const output of this.#open) if (output.isOpen) output.isOpen = readAll(output);
    return this.#open.every(({ isOpen }) => !isOpen);
  }
}

/** False at the end of the output: a read gives nothing once no writer is left (pipe(7)). */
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
