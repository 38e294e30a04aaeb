import { helperWatch } from "../process/helper-watch.ts";
import { killGroup } from "../process/process-group.ts";
import { byLine } from "../process/process-output.ts";
import { shellWord } from "../process/shell-word.ts";
import { type HelperProcess, startHelper } from "../process/start-process.ts";

/** What becomes of a shell that was asked for: it is refused, or begins when its pipes are there. */
export interface ShellWanted {
  /** Its named pipes are there. The shell opens them once `begin` was called. */
  readonly onPipes: (begin: () => void) => void;
  readonly onRefused: () => void;
}

/** Of the named pipes of a shell: its commands, its answers, the output and the errors of what it runs. */
export const PIPES = ["in", "say", "out", "err"] as const;

/**
 * A small shell that starts the shells in which agents run. To make a process, Node forks itself, which
 * takes a large daemon 20 to 40 ms in which it does nothing else; this one forks in less than a millisecond.
 *
 * `setsid -f` and not `&`: a shell lets what it starts in the background ignore SIGINT and SIGQUIT (POSIX,
 * XCU 2.11), and services would keep that for their life.
 */
export class RunnerNursery {
  readonly #onMade: (pid: number) => void;
  readonly #wanted = new Map<string, ShellWanted>();
  #shell: HelperProcess | undefined;

  /** `onMade` is called with its process, before that has started any other. */
  constructor(onMade: (pid: number) => void) {
    this.#onMade = onMade;
  }

  /** Starts a shell with its named pipes at `path`. */
  make(path: string, wanted: ShellWanted): void {
    this.#wanted.set(path, wanted);
    const pipes = PIPES.map((name) => shellWord(`${path}.${name}`)).join(" ");
    this.#say(`mkfifo -m 600 ${pipes} && ${told("made", path)} || ${told("failed", path)}\n`);
  }

  close(): void {
    this.#shell?.stdin?.end();
    this.#shell = undefined;
  }

  #say(line: string): void {
    this.#shell ??= this.#start();
    this.#shell.stdin?.write(line);
  }

  #start(): HelperProcess {
    const shell = startHelper(["/bin/sh"], { env: {}, pipes: ["stdin", "stdout"], unref: true });
    const { pid } = shell;
    if (pid !== undefined) {
      this.#onMade(pid);
      shell.on(
        "exit",
        helperWatch.whenStopped("runner nursery", pid, () => killGroup(pid)),
      );
    }
    const ended = (): void => this.#ended(shell);
    shell.on("error", ended);
    shell.on("exit", ended);
    shell.stdout?.on(
      "data",
      byLine((line) => this.#onLine(line), "utf8"),
    );
    shell.stdin?.write("PATH=/usr/bin:/bin\n");
    return shell;
  }

  #onLine(line: string): void {
    const [verb = ""] = line.split(" ", 1);
    const path = line.slice(verb.length + 1);
    const wanted = this.#wanted.get(path);
    if (verb === "made") wanted?.onPipes(() => this.#say(startAt(path)));
    else this.#wanted.delete(path);
    if (verb === "failed") wanted?.onRefused();
  }

  #ended(shell: HelperProcess): void {
    if (this.#shell === shell) this.#shell = undefined;
    const wanted = [...this.#wanted.values()];
    this.#wanted.clear();
    for (const each of wanted) each.onRefused();
  }
}

/**
 * Opened for reading and writing at first: if the daemon has just died, nobody has the other ends, and
 * the shell would wait for them forever (fifo(7)).
 */
function startAt(path: string): string {
  const script = 'exec 3<>"$0.in" 4<>"$0.say" <"$0.in" >"$0.say" 2>&1 3<&- 4<&-; exec /bin/sh';
  const start = `setsid -f /bin/sh -c ${shellWord(script)} ${shellWord(path)}`;
  return `${start} && ${told("started", path)} || ${told("failed", path)}\n`;
}

function told(verb: "made" | "started" | "failed", path: string): string {
  return `echo ${shellWord(`${verb} ${path}`)}`;
}
