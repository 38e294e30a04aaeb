import { closest, didYouMean } from "../../core/suggestion.ts";
import type { Millis } from "../../core/units.ts";
import type { Score } from "../../model/definition/score.ts";
import type { Setting, SettingValue } from "../../model/settings/setting.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlMap, YamlValue } from "../yaml/yaml-tree.ts";
import type { FieldType, LoadContext } from "./load-context.ts";
import {
  type Limits,
  readBoolean,
  readChoice,
  readDuration,
  readInteger,
  readScore,
  readText,
  readWords,
  type Word,
} from "./value-readers.ts";

type ScalarSetting = Omit<Setting, "kind"> & {
  readonly kind: "boolean" | "integer" | "duration" | "text" | readonly string[];
};

/**
 * Reads the keys of one map. `finish` reports every key that was never requested. The typed readers
 * report invalid values and return undefined for them.
 */
export class MapFields {
  /** The position at which missing keys are reported: the key of the map itself. */
  readonly span: Span;
  readonly label: string;
  readonly #context: LoadContext;
  readonly #entries: ReadonlyMap<string, YamlEntry>;
  readonly #mapSpan: Span;
  readonly #known = new Set<string>();

  constructor(context: LoadContext, map: YamlMap, label: string, span: Span) {
    this.#context = context;
    this.#entries = new Map(map.entries.map((entry) => [entry.key, entry]));
    this.#mapSpan = map.span;
    this.label = label;
    this.span = span;
  }

  has(key: string): boolean {
    return this.entry(key) !== undefined;
  }

  entry(key: string, type?: FieldType): YamlEntry | undefined {
    this.#context.observer?.field(this.#mapSpan, key, type);
    this.#known.add(key);
    return this.#entries.get(key);
  }

  value(key: string): YamlValue | undefined {
    return this.entry(key)?.value;
  }

  /** `hint` is shown if the value is empty. */
  text(key: string, hint?: string): string | undefined {
    return this.#read(key, { kind: "text" }, (value, what) =>
      readText(this.#context, value, what, hint),
    );
  }

  words(key: string): Word[] | undefined {
    return this.#read(key, undefined, (value, what) => readWords(this.#context, value, what));
  }

  integer(key: string, limits?: Limits): number | undefined {
    return this.#read(key, { kind: "integer", ...limits }, (value, what) =>
      readInteger(this.#context, value, what, limits),
    );
  }

  boolean(key: string): boolean | undefined {
    return this.#read(key, { kind: "boolean" }, (value, what) =>
      readBoolean(this.#context, value, what),
    );
  }

  duration(key: string, limits?: Limits): Millis | undefined {
    return this.#read(key, { kind: "duration" }, (value, what) =>
      readDuration(this.#context, value, what, limits),
    );
  }

  score(key: string): Score | undefined {
    return this.#read(key, { kind: "score" }, (value, what) =>
      readScore(this.#context, value, what),
    );
  }

  choice<Choice extends string>(key: string, choices: readonly Choice[]): Choice | undefined {
    return this.#read(key, { kind: choices }, (value, what) =>
      readChoice(this.#context, value, what, choices),
    );
  }

  /** Reads a setting as its section declares it. `fallback` replaces the declared default. */
  setting<Key extends string, Section extends Readonly<Record<Key, ScalarSetting>>>(
    section: Section,
    key: Key,
    fallback: Setting["default"] = section[key].default,
  ): SettingValue<Section[Key]> {
    return (this.#declared(key, section[key]) ?? fallback) as SettingValue<Section[Key]>;
  }

  #declared(key: string, { kind, min, max }: ScalarSetting): Setting["default"] {
    if (typeof kind !== "string") return this.choice(key, kind);
    if (kind === "text" || kind === "boolean") return this[kind](key);
    return this[kind](key, {
      ...(min !== undefined && { min }),
      ...(max !== undefined && { max }),
    });
  }

  /** Reports a missing key. */
  missing(key: string, hint: string): void {
    const message = `${this.label} has no \`${key}\``;
    this.#context.report.error("MISSING_KEY", this.span, message, hint);
  }

  /** Reports every key that was not requested. `hintFor` supplies hints for misplaced keys. */
  finish(hintFor?: (key: string) => string | undefined): void {
    const known = [...this.#known];
    for (const entry of this.#entries.values()) {
      if (this.#known.has(entry.key) || this.#context.report.isFull) continue;
      const unused = known.filter((key) => !this.#entries.has(key));
      const message = `${this.label} has no setting ${JSON.stringify(entry.key)}`;
      const near = closest(entry.key, unused) ?? closest(entry.key, known);
      const all = `known here: ${known.join(", ")}`;
      const hint =
        near === undefined ? didYouMean(entry.key, unused, all) : `did you mean ${near}?`;
      const place = hintFor?.(entry.key);
      this.#context.report.error("UNKNOWN_KEY", entry.keySpan, message, place ?? hint);
    }
  }

  #read<Value>(
    key: string,
    type: FieldType | undefined,
    read: (value: YamlValue, what: string) => Value,
  ): Value | undefined {
    const entry = this.entry(key, type);
    return entry === undefined ? undefined : read(entry.value, `${this.label}: ${key}`);
  }
}
