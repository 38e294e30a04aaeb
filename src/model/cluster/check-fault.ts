/** The transient attribute by which a node tells why a check fails there; absent while it passes. */
export function checkFaultName(check: string): string {
  return `check-fault-${check}`;
}
