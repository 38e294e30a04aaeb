import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { PACKAGE_ROOT } from "../../io/package-root.ts";

const COMMAND = fileURLToPath(new URL("dist/cli/main.js", PACKAGE_ROOT));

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
  const child = spawn(process.execPath, [COMMAND, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, NO_COLOR: "1" },
  });
  let said = "";
  const hear = (chunk: Buffer): void => {
    said += chunk.toString();
  };
  child.stdout.on("data", hear);
  child.stderr.on("data", hear);
  child.on("error", (error) => onEnd(false, error.message, false));
  child.on("close", (code) =>
    onEnd(code === 0, said.trim(), RETRYABLE_EXIT_CODES.includes(code ?? 0)),
  );
}
