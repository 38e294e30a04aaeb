import { execFile, spawn } from "node:child_process";

export interface ToolResult {
  readonly ok: boolean;
  /** It is not installed. */
  readonly isMissing: boolean;
  readonly stdout: string;
  /** What it complained of; empty where all went well. */
  readonly complaint: string;
}

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** Thousands of rules take less than a second. */
const TIMEOUT_MS = 20_000;
const OUTPUT_MAX = 16 * 1024 * 1024;

/** Runs a program that sets up the kernel, such as nft, with `input` as its standard input. Never rejects. */
export type RunTool = (
  command: string,
  args: readonly string[],
  input?: string,
) => Promise<ToolResult>;

/** `path`: where the programs are. */
export function toolRunner(path = PATH): RunTool {
  const options = { cwd: "/", env: { PATH: path }, timeout: TIMEOUT_MS, maxBuffer: OUTPUT_MAX };
  return (command, args, input = "") =>
    new Promise((resolve) => {
      const child = execFile(command, args, options, (error, stdout, stderr) => {
        const isMissing = (error as NodeJS.ErrnoException | null)?.code === "ENOENT";
        const complaint = stderr.trim() || (error === null ? "" : error.message);
        resolve({ ok: error === null, isMissing, stdout, complaint });
      });
      // It may end before it has read all.
      child.stdin?.on("error", () => undefined);
      child.stdin?.end(input);
    });
}

/** Streams output that may be too large to keep. Returns false if the program is not installed. */
export function readToolLines(
  command: string,
  args: readonly string[],
  onLine: (line: string) => void,
  path = PATH,
): Promise<boolean> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: "/",
      env: { PATH: path },
      stdio: ["ignore", "pipe", "ignore"],
    });
    const timer = setTimeout(() => child.kill(), TIMEOUT_MS).unref();
    child.on("error", (error: NodeJS.ErrnoException) => resolve(error.code !== "ENOENT"));
    child.on("close", () => {
      clearTimeout(timer);
      resolve(true);
    });
    child.stdout?.on("data", byLine(onLine));
  });
}

/** Returns a listener for the chunks of a stream, which can end in the middle of a line. */
export function byLine(onLine: (line: string) => void): (chunk: Buffer) => void {
  let rest = "";
  return (chunk) => {
    const lines = (rest + chunk.toString("latin1")).split("\n");
    rest = lines.pop()!;
    for (const line of lines) onLine(line);
  };
}
