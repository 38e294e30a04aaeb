/** The transient attribute with the reason why a check fails on a node; absent while it passes. */
export function checkFaultName(check: string): string {
  return `check-fault-${check}`;
}
