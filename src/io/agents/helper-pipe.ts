import {
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../core/error-text.ts";
import { shellWord } from "../../core/shell-word.ts";
import { byLine } from "../process/process-output.ts";
import { runBlocking } from "../process/start-process.ts";

/** A request from agents/lib/helper-client. */
export interface HelperCall {
  readonly command: string;
  /** The resource of the calling agent; empty if unknown. */
  readonly resource: string;
  readonly args: readonly string[];
}

export interface HelperAnswer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A caller opens its reply pipe right after the request. After this time it is presumed dead. */
const CALLER_MS = 5_000;
const LOOK_EVERY_MS = 2;

/** Pacemaker's CRM_EX_DISCONNECT, for callers whose daemon has exited. */
const DISCONNECTED: HelperAnswer = { code: 102, stdout: "", stderr: "not connected\n" };

/**
 * Answers the helper commands of agents through named pipes, because a shell would need another
 * program to use a Unix socket. agents/lib/helper-client is the client and documents the protocol.
 */
export class HelperPipe {
  readonly #directory: string;
  readonly #answer: (call: HelperCall) => Promise<HelperAnswer>;
  readonly #socket: Socket;
  readonly #lines: string[] = [];

  constructor(runDir: string, answer: (call: HelperCall) => Promise<HelperAnswer>) {
    this.#directory = join(runDir, "helpers");
    this.#answer = answer;
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const path = join(this.#directory, "request");
    try {
      // A caller that finds no pipe creates a regular file in its place, so replace it atomically.
      rmSync(`${path}.new`, { force: true });
      runBlocking(["mkfifo", "-m", "600", `${path}.new`]);
      renameSync(`${path}.new`, path);
    } catch (error) {
      throw new Error(`cannot create the named pipe ${path}: ${errorText(error)}`);
    }
    // Opening for writing too prevents an end of file when the last caller closes the pipe
    // (fifo(7)).
    const handle = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    this.#socket = new Socket({ fd: handle, readable: true, writable: false });
    this.#socket.on(
      "data",
      byLine((line) => this.#onLine(line), "utf8"),
    );
    this.#socket.on("error", () => undefined);
    this.#socket.unref();
    dismissCallers(this.#directory, CALLER_MS);
    writeFileSync(join(this.#directory, "daemon"), `${process.pid}\n`);
  }

  close(): void {
    this.#socket.destroy();
    try {
      dismissCallers(this.#directory, 0);
      rmSync(this.#directory, { recursive: true, force: true });
    } catch {
      // The directory is gone, or a caller has just added a pipe, which the next daemon answers.
    }
  }

  /** A line with a single dot ends a call. */
  #onLine(line: string): void {
    if (line !== ".") {
      this.#lines.push(line);
      return;
    }
    const [path = "", command = "", resource = "", ...words] = this.#lines.splice(0);
    if (!/^reply\.\d+$/.test(path.slice(this.#directory.length + 1))) return;
    const args = words.map((word) => word.slice(1));
    void this.#answer({ command, resource, args }).then((answer) => reply(path, answer));
  }
}

/** Answers pending callers, which would otherwise wait forever. */
function dismissCallers(directory: string, waitMs: number): void {
  for (const name of readdirSync(directory)) {
    if (name.startsWith("reply.")) void reply(join(directory, name), DISCONNECTED, waitMs);
  }
}

async function reply(path: string, answer: HelperAnswer, waitMs = CALLER_MS): Promise<void> {
  const deadline = performance.now() + waitMs;
  let handle = openPipe(path);
  while (handle === undefined && performance.now() < deadline) {
    await sleep(LOOK_EVERY_MS);
    handle = openPipe(path);
  }
  try {
    unlinkSync(path);
  } catch {
    // The pipe was removed with its directory.
  }
  if (handle === undefined) return;
  const socket = new Socket({ fd: handle, readable: false, writable: true });
  // The caller was killed.
  socket.on("error", () => undefined);
  socket.end(scriptOf(answer));
}

/** Returns undefined while the pipe has no reader: the open fails with ENXIO (fifo(7)). */
function openPipe(path: string): number | undefined {
  try {
    return openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch {
    return undefined;
  }
}

function scriptOf({ code, stdout, stderr }: HelperAnswer): string {
  const print = (text: string, where: string): string =>
    text === "" ? "" : `printf %s ${shellWord(text)}${where}\n`;
  return `${print(stdout, "")}${print(stderr, " >&2")}exit ${code}\n`;
}
