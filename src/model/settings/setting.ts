/** The value type of an option. */
export type OptionKind =
  | "boolean"
  | "integer"
  | "count"
  | "duration"
  /** One duration for all nodes, or `node1:0s;node2:10s`. */
  | "node-durations"
  | "score"
  | "threshold"
  | "percent"
  /** always, never, or `after 5min`. */
  | "failback"
  | "text"
  | readonly string[];

/**
 * How a setting changes in an existing cluster.
 *
 * - `live`: each node uses the new value as soon as it learns of it.
 * - `staged`: the nodes must not disagree freely. The cluster takes safe steps, or refuses an unsafe one.
 * - `stopped`: only while all daemons are stopped.
 */
export type Change = "live" | "staged" | "stopped" | "never";

export interface Option<Kind = OptionKind> {
  readonly kind: Kind;
  readonly min?: number;
  readonly max?: number;
  /** Durations are in milliseconds. */
  readonly default?: string | number | boolean;
  /** Describes a default that depends on other settings. */
  readonly automatic?: string;
  readonly meaning: string;
}

/** An option of Pacemaker that loads with a warning. Giving it an effect would make an upgrade change a running cluster. */
export interface IgnoredOption {
  readonly kind: OptionKind;
  /** Its replacement, or the reason why none is needed. */
  readonly hint: string;
}

export type Options = Readonly<Record<string, Option | IgnoredOption>>;

/** A cluster-wide option. */
export interface Setting extends Option<OptionKind | "list" | "map"> {
  /** Only the planner evaluates rules, so they cannot apply to a value that another part needs. */
  readonly rules: boolean;
  readonly change: Change;
}

export type Settings = Readonly<Record<string, Setting>>;

type ValueOfKind<Kind> = Kind extends readonly (infer Choice)[]
  ? Choice
  : Kind extends "boolean"
    ? boolean
    : Kind extends "text"
      ? string
      : number;

/** The parsed value of a scalar setting. It can be undefined only if there is no default. */
export type SettingValue<Declared extends Option<unknown>> =
  | ValueOfKind<Declared["kind"]>
  | (Declared extends { readonly default: unknown } ? never : undefined);

export const LIVE = { rules: false, change: "live" } as const;
export const BY_RULE = { rules: true, change: "live" } as const;
export const STAGED = { rules: false, change: "staged" } as const;
export const STOPPED = { rules: false, change: "stopped" } as const;

export function kindsOf(options: Options): Record<string, OptionKind> {
  return Object.fromEntries(Object.entries(options).map(([name, { kind }]) => [name, kind]));
}

/** The hints of the options that have no effect. */
export function hintsOf(options: Options): Record<string, string> {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, option]) =>
      "hint" in option ? [[name, option.hint]] : [],
    ),
  );
}
