/** An amount of free space, in bytes or as a share of the total. */
export type FreeSpace = { readonly bytes: number } | { readonly percent: number };

/** A check that compares a measurement of the host with a limit. */
export type CapacityCheck =
  | {
      readonly kind: "disk";
      readonly path: string;
      readonly free: FreeSpace;
      readonly isMountPoint?: boolean;
    }
  | { readonly kind: "memory"; readonly free: FreeSpace }
  | { readonly kind: "load"; readonly perCore: number };

export const CAPACITY_KINDS = ["disk", "memory", "load"] as const;

export function isCapacityCheck<Check extends { readonly kind: string }>(
  check: Check,
): check is Extract<Check, { kind: CapacityCheck["kind"] }> {
  return CAPACITY_KINDS.some((kind) => kind === check.kind);
}

/** Powers of 1024, as in df(1) and free(1). */
const UNITS = "kMGT";

/** Parses `10%`, `512MB`, `2G` or `1.5 GiB`. A number without a unit is ambiguous, and is refused. */
export function parseFreeSpace(text: string): FreeSpace | undefined {
  const [, digits, unit] =
    /^(\d{1,15}(?:\.\d+)?) ?(?:%|([kmgt])(?:i?b)?)$/i.exec(text.trim()) ?? [];
  const number = Number(digits);
  if (!(number > 0)) return undefined;
  if (unit === undefined) return number < 100 ? { percent: number } : undefined;
  return { bytes: number * 1024 ** (1 + UNITS.toLowerCase().indexOf(unit.toLowerCase())) };
}

/** Describes the shortage, or returns undefined if enough bytes are available. */
export function shortage(wanted: FreeSpace, available: number, total: number): string | undefined {
  const percent = total > 0 ? (100 * available) / total : 0;
  if ("bytes" in wanted ? available >= wanted.bytes : percent >= wanted.percent) return undefined;
  const limit = "bytes" in wanted ? sizeText(wanted.bytes) : `${wanted.percent}%`;
  return `${sizeText(available)} (${Math.floor(percent)}%) available, less than ${limit}`;
}

function sizeText(bytes: number): string {
  const power = Math.min(UNITS.length, Math.max(1, Math.floor(Math.log2(bytes) / 10)));
  return `${Math.floor((10 * bytes) / 1024 ** power) / 10} ${UNITS[power - 1]}B`;
}
