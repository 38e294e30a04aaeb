import { packageFile } from "../../io/package-files.ts";
import { runProgram } from "../../io/process/run-program.ts";

const COMMAND = packageFile("dist/cli/main.js");

/** Exit codes of `paceline`: no daemon, no quorum or DC, timed out. */
const RETRYABLE_EXIT_CODES: readonly number[] = [3, 4, 7];

/**
 * Runs `paceline config apply`, as `systemctl reload` does. The daemon cannot simply read the file again, because
 * the definition is shared by all nodes and must be validated first.
 */
export function applyDefinition(
  { config, runDir }: { readonly config: string; readonly runDir: string },
  how: readonly string[],
  onEnd: (isApplied: boolean, said: string, mayRetry: boolean) => void,
): void {
  const args = ["--run-dir", runDir, "config", "apply", "--yes", ...how, config];
  const chunks: Buffer[] = [];
  const collect = (chunk: Buffer): void => void chunks.push(chunk);
  const options = { env: { ...process.env, NO_COLOR: "1" }, stdout: collect, stderr: collect };
  void runProgram([process.execPath, COMMAND, ...args], options).then(({ code, startError }) => {
    const output = startError?.message ?? Buffer.concat(chunks).toString().trim();
    onEnd(code === 0, output, RETRYABLE_EXIT_CODES.includes(code ?? 0));
  });
}
