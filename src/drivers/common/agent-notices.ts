/* Warnings that a job or an action leaves for the monitors. They end with a stop of the resource. */
import type { Millis } from "../../core/units.ts";
import type { RuntimeFiles } from "./runtime-files.ts";

interface Host {
  readonly files: RuntimeFiles;
}

/** The history keeps a notice for longer. */
const SHOWN_MS: Millis = 3_600_000;

/** Shows `TEXT | REMEDY` while this job runs. */
export function showProgress({ files }: Host, message: string): void {
  files.remember("job-progress", `${process.pid}\n${message}`);
}

/** Shows `TEXT | REMEDY` for an hour. */
export function announce({ files }: Host, message: string): void {
  files.forget("job-notice-time", "job-progress");
  files.remember("job-notice", message.replaceAll("\n", " "));
}

export function currentNotice({ files }: Host): string | undefined {
  const [pid, progress] = files.lines("job-progress");
  if (pid !== undefined && Number(pid) === files.livePid("job")) return progress;
  if (files.has("job-notice") && files.hasLasted("job-notice-time", SHOWN_MS))
    files.forget("job-notice", "job-notice-time");
  return files.recall("job-notice");
}
