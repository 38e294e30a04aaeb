/**
 * `cluster` and `node` records are permanent: the DC commits them to the CIB. A `transient` record is part of
 * a node's status, and ends with its daemon.
 */
export type Scope = "cluster" | "node" | "transient";

export type Trait =
  /** A change causes a new plan at once, which aborts a running transition. */
  | "replans"
  /** The planner gets it as a node attribute, so rules see it. */
  | "rules"
  /** Alerts report its changes. */
  | "alerts"
  /** Attribute requests can neither read nor change it. */
  | "reserved"
  /** It counts as the work of an agent or an operator, and not as the cluster's own bookkeeping. */
  | "requested";

/** Converts between a value and its stored text. Clients can set most attributes, so `read` accepts any text. */
export interface Codec<Value> {
  /** Undefined if the text counts as no record. */
  read(text: string): Value | undefined;
  /** Undefined if the value is stored as no record. */
  write(value: Value): string | undefined;
}

export interface RecordRow<Value, In extends Scope = Scope> {
  readonly scope: In;
  readonly name: string;
  readonly codec: Codec<Value>;
  readonly traits: readonly Trait[];
}

/** Records whose names are a prefix and a key, such as the name of a device. */
export interface RecordFamily<Value, In extends Scope = Scope>
  extends Omit<RecordRow<Value, In>, "name"> {
  readonly prefix: string;
  of(key: string | number): RecordRow<Value, In>;
}

export function row<Value, In extends Scope>(
  scope: In,
  name: string,
  codec: Codec<Value>,
  ...traits: Trait[]
): RecordRow<Value, In> {
  return { scope, name, codec, traits };
}

export function family<Value, In extends Scope>(
  scope: In,
  prefix: string,
  codec: Codec<Value>,
  ...traits: Trait[]
): RecordFamily<Value, In> {
  return {
    scope,
    prefix,
    codec,
    traits,
    of: (key) => ({ scope, name: prefix + key, codec, traits }),
  };
}
