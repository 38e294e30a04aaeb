import { formatDuration } from "../../core/written-duration.ts";
import { formatScore } from "../definition/score.ts";
import type { Change, Setting } from "../settings/setting.ts";

export const CHANGE_WORDS: Readonly<Record<Change, string>> = {
  live: "live",
  staged: "in stages",
  stopped: "with stopped daemons",
  never: "never",
};

/** The fixed default as it is written in a definition. */
export function writtenDefault({
  kind,
  default: value,
}: Pick<Setting, "kind" | "default">): Setting["default"] {
  if (typeof value !== "number") return value;
  if (kind === "duration") return formatDuration(value);
  if (kind === "score" || kind === "threshold") return formatScore(value);
  return kind === "percent" ? `${value}%` : value;
}
