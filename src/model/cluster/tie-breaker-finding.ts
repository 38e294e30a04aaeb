import { type Words, wordsFrom } from "../../core/code-words.ts";

/** What is known of the tie-breaker of even splits. */
export type TieBreakerFinding =
  | { readonly code: "NOT_ASKED" }
  /** The ping targets that answered. */
  | { readonly code: "REACHED"; readonly targets: readonly string[] }
  /** Its register is empty. */
  | { readonly code: "EMPTY" }
  /** Whose votes its register counts, and how often that was changed. */
  | { readonly code: "COUNTS"; readonly voters: readonly string[]; readonly change: number }
  /** `detail`: what the system or the arbiter said. */
  | { readonly code: "FAILS"; readonly detail: string };

const WORDS: Words<TieBreakerFinding> = {
  NOT_ASKED: () => "not asked yet",
  REACHED: ({ targets }) => `reached: ${targets.join(", ") || "none"}`,
  EMPTY: () =>
    "has no entry for this cluster yet: it gets one once all nodes with a vote have joined",
  COUNTS: ({ voters, change }) => `counts ${voters.join(", ")} (change ${change})`,
  FAILS: ({ detail }) => detail,
};

export function tieBreakerWords(finding: TieBreakerFinding): string {
  return wordsFrom(WORDS, finding) ?? "";
}
