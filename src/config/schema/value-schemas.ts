import type { FieldType } from "../values/load-context.ts";

export type Schema = Readonly<Record<string, unknown>>;

const SCALAR = ["string", "number", "boolean", "null"];
const UNITS = "[um\u00b5\u03bc]?s|[um]?sec|m|min|h|hr|d|w|seconds?|minutes?|hours?|days?|weeks?";

/** The loader reads every value as text, so each type also has a quoted form. */
const TYPES = {
  boolean: {
    type: ["boolean", "integer", "string"],
    ...matching("true|false|yes|no|on|off|[01]|y|n"),
    minimum: 0,
    maximum: 1,
  },
  integer: { type: ["integer", "string"], ...matching("[+-]?[0-9]+") },
  count: { type: ["integer", "string"], ...matching("[+]?[0-9]+"), minimum: 0 },
  duration: {
    type: ["number", "string"],
    ...matching(`[0-9.]+|([0-9.]+ *(${UNITS}) *)+|p.+`),
    minimum: 0,
  },
  score: { type: ["integer", "string"], ...matching("[+-]?([0-9]+|inf|infinity)") },
  threshold: { type: ["integer", "string"], ...matching("[+]?([0-9]+|inf|infinity)"), minimum: 0 },
  percent: { type: ["number", "string"], ...matching("[0-9.]+ *%?") },
  failback: { type: SCALAR, examples: ["always", "never", "after 5min"] },
  "node-durations": {},
  text: { type: SCALAR },
};

export function valueSchema({ kind, min, max }: FieldType): Schema {
  if (typeof kind === "string") return { minimum: min, maximum: max, ...TYPES[kind] };
  // Editors offer the values of `enum`. YAML 1.1 parsers turn `off` into false.
  const isBoolean = kind.some((choice) => /^(on|off|true|false)$/.test(choice));
  const type = isBoolean ? ["string", "boolean"] : "string";
  return { anyOf: [{ enum: kind }, { type, ...matching(kind.join("|")) }] };
}

/** Patterns in JSON Schema have no flag for ignoring case. */
function matching(pattern: string): Schema {
  const anyCase = pattern.replace(/\[([^\]]+)\]|[a-z]/gi, (found, inner = found) =>
    /[a-z]/i.test(inner) ? `[${inner.toLowerCase()}${inner.toUpperCase()}]` : found,
  );
  return { pattern: `^ *(${anyCase}) *$` };
}
