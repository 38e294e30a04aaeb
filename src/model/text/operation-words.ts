import type { FailureReport } from "../reports/status-report.ts";

/** The operations that change a resource's state, with their past participles. */
const CHANGES: Readonly<Record<string, string>> = {
  start: "started",
  stop: "stopped",
  promote: "promoted",
  demote: "demoted",
  migrate_to: "migrated away",
  migrate_from: "migrated in",
};

const OTHERS: Readonly<Record<string, string>> = {
  reload: "reloaded",
  "reload-agent": "reloaded",
  announce: "announced again",
};

/** Whether the operation changes a resource's state. Monitors and notifications do not. */
export function isChange(operation: string): boolean {
  return Object.hasOwn(CHANGES, operation);
}

/** The past participle of an operation, such as `started`, if it has one. */
export function doneWords(operation: string): string | undefined {
  return CHANGES[operation] ?? OTHERS[operation];
}

/** A successful monitor is a failure if the resource should not have been active. */
export function failureResult(failure: FailureReport): string {
  const { rc, operation, result } = failure;
  return rc === 0 && operation === "monitor" ? "was active where it should not be" : result;
}
