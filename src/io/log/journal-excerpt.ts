import type { Millis, WallTime } from "../../core/units.ts";
import { runTool } from "../process/run-tool.ts";

const LINES_MAX = 10_000;
/** Allows for a journal of gigabytes on a slow disk. */
const TIMEOUT_MS: Millis = 15_000;

/**
 * Reads the daemon's messages between two times from systemd's journal. A failure is described in
 * the text.
 */
export async function journalExcerpt(from: WallTime, to: WallTime): Promise<string> {
  // Seconds since the epoch: systemd.time(7), "Parsing timestamps".
  const seconds = (at: WallTime): string => `@${Math.floor(at / 1_000)}`;
  const args = ["--unit=paceline", "--no-pager", "--quiet", "--output=short-iso-precise"];
  const span = [`--since=${seconds(from)}`, `--until=${seconds(to)}`, `--lines=${LINES_MAX}`];
  const { ok, stdout, errors } = await runTool(["journalctl", ...args, ...span], {
    timeoutMs: TIMEOUT_MS,
  });
  return ok ? stdout : `journalctl failed: ${errors}\n${stdout}`;
}
