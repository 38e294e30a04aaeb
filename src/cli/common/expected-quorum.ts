import type { DefinedLimits } from "../../controller/forecast/defined-limits.ts";
import { isMember } from "../../health/redundancy.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";

/** The quorum of the present members once these have left cleanly. */
export function quorumWithout(
  limits: DefinedLimits,
  { nodes, quorum }: StatusReport,
  leaving: readonly string[],
): ReturnType<DefinedLimits["quorum"]> {
  const present = nodes.filter(isMember);
  const absent = nodes.filter((each) => !isMember(each));
  const isOff = absent.filter(({ why }) => why?.code === "LEFT" || why?.code === "FENCED");
  // With `last-man-standing`, the votes of absent nodes are no longer expected.
  const excused = quorum.expected === quorum.votes ? absent : [];
  return limits.quorum({
    members: new Set(present.flatMap(({ name }) => (leaving.includes(name) ? [] : name))),
    dismissed: new Set([...leaving, ...isOff.map(({ name }) => name)]),
    excused: new Set(excused.map(({ name }) => name)),
    tieBreak: quorum.tieBreaker?.state === "failing" ? "unknown" : "granted",
  });
}
