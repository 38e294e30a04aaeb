import type { Tick } from "../core/machine.ts";
import { type Note, note } from "../core/note.ts";
import { Timers } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import { checkFaultName } from "../model/cluster/check-fault.ts";
import type { CheckSettings } from "../model/definition/definition.ts";
import { maskByForm } from "../model/definition/secret-mask.ts";

export type ChecksInput =
  | Tick
  | { readonly kind: "configure"; readonly checks: readonly CheckSettings[] }
  | ({ readonly kind: "probed"; readonly check: string } & ProbeResult);

export interface ProbeResult {
  /** Which of its targets answered. */
  readonly passed: readonly string[];
  /** Why a check without targets failed: a command's exit code and last output, or a measurement. */
  readonly complaint?: string;
  /** The reason for a failure, by target, where one is known. */
  readonly reasons?: Readonly<Record<string, string>>;
}

export type ChecksOutput =
  | { readonly kind: "probe"; readonly check: CheckSettings }
  /** The node attribute that carries the check's result; undefined if the check is gone. */
  | { readonly kind: "attribute"; readonly name: string; readonly value: string | undefined }
  | CheckTurned;

/** A target changed state. Without `target`, the check as a whole did. */
export interface CheckTurned {
  readonly kind: "turned";
  readonly check: string;
  readonly target?: string;
  readonly passes: boolean;
  /** There was no result before. */
  readonly isFirst: boolean;
  readonly note: Note;
}

/** The placeholder target of a check that has no targets. */
const ITSELF = "";

interface CheckState {
  readonly settings: CheckSettings;
  /** Per target: whether it counts as up, and how many results in a row say otherwise. */
  readonly targets: Map<string, { up: boolean; against: number }>;
  running: boolean;
  value: string | undefined;
  /** The last reported reason for failure. */
  fault: string | undefined;
}

/** The state of a check, for `status`. */
export interface CheckStatus {
  readonly name: string;
  readonly ok: boolean;
  readonly value: string;
}

/**
 * The checks of a node (Keepalived's track scripts): each is probed every `interval`; a target goes
 * down after `fall` failures in a row and up after `rise` successes, and the first result decides
 * at once. The attribute is `weight` times the number of targets that are up, as ocf:pacemaker:ping
 * has it. One probe of a check runs at a time.
 */
export class HealthChecks {
  readonly #states = new Map<string, CheckState>();
  readonly #timers = new Timers();

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  standing(): CheckStatus[] {
    return [...this.#states.values()].map((state) => ({
      name: state.settings.name,
      ok: [...state.targets.values()].every((target) => target.up) && state.targets.size > 0,
      value: state.value ?? "",
    }));
  }

  /** The checks that have had no result with their present settings. */
  withoutResult(): CheckSettings[] {
    return [...this.#states.values()].flatMap(({ settings, value }) =>
      value === undefined ? settings : [],
    );
  }

  step(now: Instant, input: ChecksInput): readonly ChecksOutput[] {
    switch (input.kind) {
      case "configure":
        return this.#configure(now, input.checks);
      case "probed":
        return this.#probed(input.check, input);
      case "tick":
        return this.#timers.takeExpired(now).flatMap((name) => this.#due(now, name));
    }
  }

  #configure(now: Instant, checks: readonly CheckSettings[]): ChecksOutput[] {
    const names = new Set(checks.map((check) => check.name));
    const attributes = new Set(checks.flatMap(attributesOf));
    const before = new Set([...this.#states.values()].flatMap(told));
    for (const name of [...this.#states.keys()]) {
      if (names.has(name)) continue;
      this.#states.delete(name);
      this.#timers.clear(name);
    }
    for (const settings of checks) {
      const known = this.#states.get(settings.name);
      if (known !== undefined && JSON.stringify(known.settings) === JSON.stringify(settings))
        continue;
      this.#states.set(settings.name, {
        settings,
        targets: new Map(),
        running: known?.running ?? false,
        value: undefined,
        fault: known?.fault,
      });
      this.#timers.set(settings.name, now);
    }
    return [...before]
      .filter((name) => !attributes.has(name))
      .map((name) => ({ kind: "attribute", name, value: undefined }));
  }

  #due(now: Instant, name: string): ChecksOutput[] {
    const state = this.#states.get(name);
    if (state === undefined) return [];
    this.#timers.set(name, now + state.settings.intervalMs);
    if (state.running) return [];
    state.running = true;
    return [{ kind: "probe", check: state.settings }];
  }

  #probed(name: string, result: ProbeResult): ChecksOutput[] {
    const { passed, complaint, reasons } = result;
    const state = this.#states.get(name);
    if (state === undefined) return [];
    state.running = false;
    const outputs: ChecksOutput[] = [];
    for (const target of targetsOf(state.settings)) {
      const isFirst = !state.targets.has(target);
      if (judge(state, target, passed.includes(target))) {
        outputs.push(turned(state, target, isFirst, reasons?.[target] ?? complaint));
      }
    }
    const up = [...state.targets.values()].filter((target) => target.up).length;
    const value = String(up * state.settings.weight);
    if (value !== state.value) {
      state.value = value;
      outputs.push({ kind: "attribute", name: state.settings.attribute, value });
    }
    const isNews = outputs.length > 0;
    const fault = isNews ? faultOf(state, result) : state.fault;
    if (fault !== state.fault) {
      state.fault = fault;
      outputs.push({ kind: "attribute", name: checkFaultName(name), value: fault });
    }
    return outputs;
  }
}

function attributesOf({ name, attribute }: CheckSettings): readonly string[] {
  return [attribute, checkFaultName(name)];
}

/** The attributes that the check currently sets. */
function told({ settings, fault }: CheckState): readonly string[] {
  return fault === undefined ? [settings.attribute] : attributesOf(settings);
}

function faultOf({ targets }: CheckState, { complaint, reasons }: ProbeResult): string | undefined {
  const down = [...targets].flatMap(([name, { up }]) => (up ? [] : [name]));
  if (down.length === 0) return undefined;
  if (down[0] === ITSELF) return complaint;
  if (!down.some((name) => reasons?.[name]))
    return `no answer from ${down.map(maskByForm).join(", ")}`;
  return down.map((name) => `${maskByForm(name)}: ${reasons?.[name] ?? "recovering"}`).join(", ");
}

export function targetsOf(check: CheckSettings): readonly string[] {
  return "targets" in check ? check.targets : [ITSELF];
}

/** Counts one result; returns true if the target changed state. */
function judge(state: CheckState, name: string, passed: boolean): boolean {
  const target = state.targets.get(name);
  if (target === undefined) {
    state.targets.set(name, { up: passed, against: 0 });
    return true;
  }
  if (passed === target.up) {
    target.against = 0;
    return false;
  }
  target.against += 1;
  const needed = passed ? state.settings.rise : state.settings.fall;
  if (target.against < needed) return false;
  target.up = passed;
  target.against = 0;
  return true;
}

function turned(
  state: CheckState,
  written: string,
  isFirst: boolean,
  complaint: string | undefined,
): CheckTurned {
  const target = maskByForm(written);
  const passes = state.targets.get(written)?.up === true;
  const { name } = state.settings;
  const [of, named] = target === ITSELF ? ["", {}] : [` of ${target}`, { target }];
  const why = passes || complaint === undefined ? "" : `: ${complaint}`;
  const text = `check ${name}${of} ${passes ? "passes" : "fails"}${why}`;
  const fields = { check: name, target, up: passes };
  const told = note(passes ? "info" : "warn", "check", text, fields);
  return { kind: "turned", check: name, ...named, passes, isFirst, note: told };
}
