/**
 * Validators for JSON from disk or from a peer. zod is not used: it takes 150 ms of CPU time to
 * load at every start, including the CLI's, and adds 8 MB to each package. Its detailed errors are
 * not needed here.
 */
export type Fields = Readonly<Record<string, unknown>>;
export type Check = (value: unknown) => boolean;

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function isText(value: unknown): value is string {
  return typeof value === "string";
}

export function isFlag(value: unknown): value is boolean {
  return typeof value === "boolean";
}

/** A non-negative integer. */
export function isCount(value: unknown): value is number {
  return isInteger(value) && value >= 0;
}

export function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

export function isNumber(value: unknown): value is number {
  return Number.isFinite(value);
}

/** An object whose fields pass their checks; others may be there as well. */
export function has(checks: Readonly<Record<string, Check>>): Check {
  const wanted = Object.entries(checks);
  return (value) => isFields(value) && wanted.every(([name, check]) => check(value[name]));
}

export function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}

export function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}
