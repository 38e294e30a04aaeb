/* Judges the recorded results: which steps have passed, which have failed, and which must still run. */
import { ALLOWED_SKIPS } from "./allowed-skips.ts";
import type { Skip, StepResult } from "./step-results.ts";

export interface StepState {
  readonly step: string;
  readonly state: "passed" | "failed" | "pending";
  /** The result that decides the state; absent while the step is pending. */
  readonly result?: StepResult;
}

export interface Evidence {
  readonly results: readonly StepResult[];
  readonly commit: string;
  /** Whether a pass on that other commit counts. */
  readonly accepts: (commit: string) => boolean;
}

/** A failure stays for its commit, so that repeating a step cannot hide it. */
export function stateOf(part: string, step: string, evidence: Evidence): StepState {
  const all = evidence.results.filter((each) => each.part === part && each.step === step);
  const current = all.filter(({ commit }) => commit === evidence.commit);
  const failure = current.find((each) => !isGood(each));
  if (failure !== undefined) return { step, state: "failed", result: failure };
  // A failure voids the earlier passes, even if its commit has been rewritten since.
  const since = all.slice(all.findLastIndex((each) => !isGood(each)) + 1);
  const result = current.at(-1) ?? since.findLast(({ commit }) => evidence.accepts(commit));
  return result ? { step, state: "passed", result } : { step, state: "pending" };
}

function isGood({ hasPassed, skips }: StepResult): boolean {
  return hasPassed && skips.every((skip) => unexcusedNeeds(skip).length === 0);
}

export function unexcusedNeeds({ needs }: Skip): string[] {
  return needs.filter((need) => !Object.hasOwn(ALLOWED_SKIPS, need));
}
