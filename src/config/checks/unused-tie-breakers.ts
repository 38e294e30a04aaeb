/* Warnings about tie-breakers and witnesses that cannot decide a split. */
import type { QuorumSettings, SafetyChoices } from "../../model/definition/definition.ts";
import type { Span } from "../yaml/source-text.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";

const UNSET_IGNORE = "remove no-quorum-policy: ignore, so that only one side of a split continues";

export function unusedTieBreakerFindings(
  facts: SafetyFacts,
  choices: SafetyChoices,
): SafetyFinding[] {
  if (facts.simulation) return [];
  // With fencing, a side without quorum starts nothing, because it cannot commit a fencing.
  const ignoresQuorum = choices.noQuorumPolicy === "ignore" && !choices.fencingEnabled;
  return [...tieBreakerFindings(facts, ignoresQuorum), ...witnessFindings(facts, ignoresQuorum)];
}

/** In the order of precedence. Only the first is asked. */
export function tieBreakersIn({
  autoTieBreaker,
  arbiter,
  disk,
  pingTargets,
}: QuorumSettings): string[] {
  return [
    ...(autoTieBreaker ? ["auto-tie-breaker"] : []),
    ...(arbiter === undefined ? [] : ["arbiter"]),
    ...(disk === undefined ? [] : ["disk"]),
    ...(pingTargets.length > 0 ? ["ping-targets"] : []),
  ];
}

function tieBreakerFindings(facts: SafetyFacts, ignoresQuorum: boolean): SafetyFinding[] {
  const { settings, span } = facts.quorum;
  const [first, ...others] = tieBreakersIn(settings);
  if (first === undefined) return [];
  const findings = others.map((name) =>
    unused(
      span,
      `quorum: ${name} has no effect, because ${first} takes precedence`,
      "keep one tie-breaker",
    ),
  );
  const { sides, total } = splitsOf(facts);
  const hasMinority = sides.some((votes) => votes * 2 < total);
  // The other tie-breakers override `ignore`, but only in an even split.
  if (ignoresQuorum && (settings.autoTieBreaker || hasMinority)) {
    const message = `quorum: ${first} does not keep a second side from continuing, because no-quorum-policy is ignore`;
    findings.push(unused(facts.propertySpans.get("no-quorum-policy"), message, UNSET_IGNORE));
  } else if (!sides.includes(total / 2) && !settings.lastManStanding) {
    const message = `quorum: ${first} has no effect, because it decides only even splits, and the votes cannot split evenly`;
    findings.push(unused(span, message, "remove it; the majority decides"));
  }
  return findings;
}

function witnessFindings(facts: SafetyFacts, ignoresQuorum: boolean): SafetyFinding[] {
  const { total } = splitsOf(facts);
  const ruler = facts.nodes.find(({ settings }) => (settings?.votes ?? 0) * 2 > total);
  const workers = facts.nodes.filter(({ settings }) => settings?.role === "full");
  return facts.nodes.flatMap(({ name, span, settings }) => {
    if (settings?.role !== "witness") return [];
    const subject = `the witness ${name} decides no split`;
    if (settings.votes === 0)
      return unused(span, `${subject}, because it has no vote`, "remove votes: 0");
    if (ruler !== undefined && ruler.name !== name) {
      return unused(
        span,
        `${subject}, because ${ruler.name} has a majority alone`,
        "give each node one vote",
      );
    }
    if (!ignoresQuorum || workers.length < 2) return [];
    const message = `${subject}, because with no-quorum-policy: ignore every side continues`;
    return unused(facts.propertySpans.get("no-quorum-policy"), message, UNSET_IGNORE);
  });
}

/** The numbers of votes that one side of a split can have, and the expected votes. */
function splitsOf({ nodes, quorum }: SafetyFacts): { sides: number[]; total: number } {
  const sums = new Set([0]);
  let all = 0;
  for (const { settings } of nodes) {
    const votes = settings?.votes ?? 0;
    all += votes;
    for (const sum of [...sums]) sums.add(sum + votes);
  }
  sums.delete(0);
  return { sides: [...sums], total: Math.max(all, quorum.settings.expectedVotes ?? 0) };
}

function unused(span: Span | undefined, message: string, hint: string): SafetyFinding {
  return { severity: "warning", code: "TIE_BREAKER_UNUSED", span, message, hint };
}
