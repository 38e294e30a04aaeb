/**
 * Beside the last result of each operation, a history keeps the last failure of any, under an id that
 * says so (as Pacemaker's).
 */
export function lastFailureId(resource: string): string {
  return `${resource}_last_failure_0`;
}

export function isLastFailure({ id }: { readonly id: string }): boolean {
  return id.endsWith("_last_failure_0");
}
