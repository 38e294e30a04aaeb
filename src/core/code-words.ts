/** Maps every code to its sentence, so that a missing code is a compile error. */
export type Words<R extends { readonly code: string }> = {
  readonly [C in R["code"]]: (reason: Extract<R, { readonly code: C }>) => string;
};

/** Formats a reason. Returns undefined for a code from a newer release. */
export function wordsFrom<R extends { readonly code: string }>(
  table: Words<R>,
  reason: R,
): string | undefined {
  const known: Readonly<Record<string, ((reason: never) => string) | undefined>> = table;
  return known[reason.code]?.(reason as never);
}
