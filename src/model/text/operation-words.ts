/** Operations that change what runs where, and what each has done to its resource. */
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
  announce: "announced once more",
};

/** Whether a success of this operation changes what runs where: monitors and notifications do not. */
export function isChange(operation: string): boolean {
  return Object.hasOwn(CHANGES, operation);
}

/** What a successful operation has done: `started`; undefined: nothing that has a word. */
export function doneWords(operation: string): string | undefined {
  return CHANGES[operation] ?? OTHERS[operation];
}
