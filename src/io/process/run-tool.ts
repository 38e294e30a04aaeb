import { type ProgramOptions, runProgram } from "./run-program.ts";
import type { Program } from "./start-process.ts";

export interface ToolResult {
  readonly ok: boolean;
  /** The program is not installed. */
  readonly isMissing: boolean;
  /** May be incomplete after a failure. */
  readonly stdout: string;
  /** The program's stderr or, if a failed program printed none, a description of the failure. */
  readonly errors: string;
}

export interface ToolOptions extends Omit<ProgramOptions, "stdout" | "stderr" | "cancelSignal"> {
  /** The run fails if either stream exceeds this number of bytes. */
  readonly outputMax?: number;
  readonly encoding?: BufferEncoding;
}

const OUTPUT_MAX = 16 * 1024 * 1024;

/** Runs a system tool and collects all its output. By default, a timeout sends SIGTERM. Never rejects. */
export async function runTool(program: Program, options: ToolOptions): Promise<ToolResult> {
  const { outputMax = OUTPUT_MAX, encoding } = options;
  const overflow = new AbortController();
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  const collectIn = (chunks: Buffer[]) => {
    let size = 0;
    return (chunk: Buffer): void => {
      size += chunk.length;
      if (size > outputMax) overflow.abort();
      else chunks.push(chunk);
    };
  };
  const { code, signal, killedFor, startError } = await runProgram(program, {
    killSignal: "SIGTERM",
    ...options,
    stdout: collectIn(stdout),
    stderr: collectIn(stderr),
    cancelSignal: overflow.signal,
  });
  let failure = code === 0 ? undefined : `ended with ${signal ?? code}`;
  if (killedFor === "timeout") failure = `did not end within ${options.timeoutMs} ms`;
  if (overflow.signal.aborted) failure = `printed more than ${outputMax} bytes`;
  const description =
    startError?.message ?? (failure === undefined ? "" : `${program[0]} ${failure}`);
  return {
    ok: failure === undefined,
    isMissing: startError?.code === "ENOENT",
    stdout: Buffer.concat(stdout).toString(encoding),
    errors: Buffer.concat(stderr).toString(encoding).trim() || description,
  };
}
