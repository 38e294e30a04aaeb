/** A sentence for every code of a reason: adding a code without one does not compile. */
export type Words<R extends { readonly code: string }> = {
  readonly [C in R["code"]]: (reason: Extract<R, { readonly code: C }>) => string;
};

/** The sentence of a reason; undefined: a newer release gave it, and this one does not know it. */
export function wordsFrom<R extends { readonly code: string }>(
  table: Words<R>,
  reason: R,
): string | undefined {
  const known: Readonly<Record<string, ((reason: never) => string) | undefined>> = table;
  return known[reason.code]?.(reason as never);
}
