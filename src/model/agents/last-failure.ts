/** The id of the history record that keeps a resource's last failure, as in Pacemaker. */
export function lastFailureId(resource: string): string {
  return `${resource}_last_failure_0`;
}

export function isLastFailure({ id }: { readonly id: string }): boolean {
  return id.endsWith("_last_failure_0");
}
