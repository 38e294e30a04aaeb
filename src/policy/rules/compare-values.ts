/** Compares attribute values according to the type of a rule expression. */

/** Returns a negative number, zero or a positive number. A missing value sorts first. */
export function compareValues(
  actual: string | undefined,
  reference: string | undefined,
  type: string,
): number {
  if (reference === undefined) return actual === undefined ? 0 : 1;
  if (actual === undefined) return -1;
  switch (type) {
    case "integer":
      return compareNumbers(actual, reference, /^\s*[+-]?\d+/);
    case "number":
      return compareNumbers(actual, reference, /^\s*[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?/i);
    case "version":
      return compareVersions(actual, reference);
    case "string":
      return compareText(actual, reference);
    default:
      return 0;
  }
}

/** Ignores case. */
function compareText(a: string, b: string): number {
  const [lowerA, lowerB] = [a.toLowerCase(), b.toLowerCase()];
  return lowerA < lowerB ? -1 : lowerA > lowerB ? 1 : 0;
}

/** Compares the leading numbers, or the strings if either does not begin with a number. */
function compareNumbers(a: string, b: string, form: RegExp): number {
  const [numberA, numberB] = [form.exec(a)?.[0], form.exec(b)?.[0]];
  if (numberA === undefined || numberB === undefined) return compareText(a, b);
  return Math.sign(Number(numberA) - Number(numberB));
}

/** Compares dotted versions numerically, part by part. A missing part counts as 0. */
export function compareVersions(a: string, b: string): number {
  const partsA = a.split(".");
  const partsB = b.split(".");
  for (let i = 0; i < Math.max(partsA.length, partsB.length); i++) {
    const numberA = Number.parseInt(partsA[i] ?? "0", 10) || 0;
    const numberB = Number.parseInt(partsB[i] ?? "0", 10) || 0;
    if (numberA !== numberB) return numberA < numberB ? -1 : 1;
  }
  return 0;
}
