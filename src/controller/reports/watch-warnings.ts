import type { Millis, WallTime } from "../../core/units.ts";
import { warning } from "../../health/warning.ts";
import { isWatchOpen } from "../../model/cluster/change-watch.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";

/** A failed change is reported for this long, or until the next change. */
const SHOWN_MS: Millis = 24 * 3_600_000;

/** The progress or the outcome of `--revert-on-failure`. */
export function watchWarnings({ definition, history }: Cib, wall: WallTime): StatusWarning[] {
  const previous = history.at(-1);
  const { version = 0, watch } =
    (previous?.watch?.state === "reverted" ? previous : definition) ?? {};
  if (definition === undefined || watch === undefined || watch.state === "kept") return [];
  const { state, reason = "" } = watch;
  if (state === "watching") return [warning("CHANGE_WATCHED", { version })];
  if (!isWatchOpen(watch) && wall - definition.at > SHOWN_MS) return [];
  return [warning("CHANGE_FAILED", { version, state, reason })];
}
