import { shellWord } from "../../core/shell-word.ts";
import { helperWatch, killHelper } from "../process/helper-watch.ts";
import { byLine } from "../process/process-output.ts";
import { type HelperProcess, startHelper } from "../process/start-process.ts";

/** The callbacks of a request for a new shell. */
export interface ShellRequest {
  /** The named pipes exist. Calling `begin` starts the shell, which opens them. */
  readonly onPipes: (begin: () => void) => void;
  readonly onRefused: () => void;
}

/** The suffixes of a shell's named pipes: commands, answers, and the program's stdout and stderr. */
export const PIPES = ["in", "say", "out", "err"] as const;

/**
 * A small shell that starts the runner shells. Forking a large daemon blocks it for 20 to 40 ms;
 * this shell forks in less than a millisecond.
 *
 * It uses `setsid -f` instead of `&`, because background commands ignore SIGINT and SIGQUIT (POSIX,
 * XCU 2.11), and services would inherit that.
 */
export class RunnerSpawner {
  readonly #onSpawn: (pid: number) => void;
  readonly #wanted = new Map<string, ShellRequest>();
  #shell: HelperProcess | undefined;

  /** `onSpawn` receives the spawner's pid before it starts any shell. */
  constructor(onSpawn: (pid: number) => void) {
    this.#onSpawn = onSpawn;
  }

  /** Starts a shell with its named pipes at `path`. */
  make(path: string, wanted: ShellRequest): void {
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
      this.#onSpawn(pid);
      shell.on(
        "exit",
        helperWatch.whenHung("runner spawner", pid, () => killHelper(shell)),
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
 * The pipes are opened read-write first; otherwise the shell would block forever if the daemon has
 * just died (fifo(7)).
 */
function startAt(path: string): string {
  const script = 'exec 3<>"$0.in" 4<>"$0.say" <"$0.in" >"$0.say" 2>&1 3<&- 4<&-; exec /bin/sh';
  const start = `setsid -f /bin/sh -c ${shellWord(script)} ${shellWord(path)}`;
  return `${start} && ${told("started", path)} || ${told("failed", path)}\n`;
}

function told(verb: "made" | "started" | "failed", path: string): string {
  return `echo ${shellWord(`${verb} ${path}`)}`;
}
