import { type Words, wordsFrom } from "../../core/code-words.ts";

/** The last known state of the tie-breaker. */
export type TieBreakerFinding =
  | { readonly code: "NOT_ASKED" }
  /** The ping targets that answered. */
  | { readonly code: "REACHED"; readonly targets: readonly string[] }
  /** Its register is empty. */
  | { readonly code: "EMPTY" }
  /** The voters in its register, and the register's change counter. */
  | { readonly code: "COUNTS"; readonly voters: readonly string[]; readonly change: number }
  /** `detail` is the error from the system or the arbiter. */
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
