import { byLine } from "./process-output.ts";
import { runProgram } from "./run-program.ts";
import { runTool, type ToolResult } from "./run-tool.ts";
import { STANDARD_PATH } from "./start-process.ts";

/** The timeout is generous: loading thousands of rules takes less than a second. */
const OPTIONS = { cwd: "/", timeoutMs: 20_000, killSignal: "SIGTERM", fastPath: true } as const;

/** Runs a program that configures the kernel, such as nft, with `input` as its standard input. Never rejects. */
export type RunTool = (
  command: string,
  args: readonly string[],
  input?: string,
) => Promise<ToolResult>;

/** `path` is the PATH in which the programs are found. */
export function toolRunner(path = STANDARD_PATH): RunTool {
  return (command, args, text = "") =>
    runTool([command, ...args], { ...OPTIONS, env: { PATH: path }, stdin: { text } });
}

/** Streams output that may be too large to keep. Returns false if the program is not installed. */
export async function readToolLines(
  command: string,
  args: readonly string[],
  onLine: (line: string) => void,
  path = STANDARD_PATH,
): Promise<boolean> {
  const options = { ...OPTIONS, env: { PATH: path }, stdout: byLine(onLine) };
  const { startError } = await runProgram([command, ...args], options);
  return startError?.code !== "ENOENT";
}
