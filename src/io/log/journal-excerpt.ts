import { execFile } from "node:child_process";
import type { Millis, WallTime } from "../../core/units.ts";

const LINES_MAX = 10_000;
const BYTES_MAX = 16 * 1024 * 1024;
/** A journal of gigabytes on a slow disk. */
const TIMEOUT_MS: Millis = 15_000;

/** What the daemons of this host wrote to systemd's journal between two times, or why that can't be had. */
export function journalExcerpt(from: WallTime, to: WallTime): Promise<string> {
  // Seconds since the epoch: systemd.time(7), "Parsing timestamps".
  const seconds = (at: WallTime): string => `@${Math.floor(at / 1_000)}`;
  const args = ["--unit=paceline", "--no-pager", "--quiet", "--output=short-iso-precise"];
  const span = [`--since=${seconds(from)}`, `--until=${seconds(to)}`, `--lines=${LINES_MAX}`];
  const options = { timeout: TIMEOUT_MS, maxBuffer: BYTES_MAX };
  return new Promise((resolve) => {
    execFile("journalctl", [...args, ...span], options, (error, stdout, stderr) => {
      const problem =
        error === null ? "" : `journalctl failed: ${stderr.trim() || error.message}\n`;
      resolve(`${problem}${stdout}`);
    });
  });
}
