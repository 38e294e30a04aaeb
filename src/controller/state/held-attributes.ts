import { hasTrait } from "../../cib/attribute-traits.ts";
import { Timers } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import { optionAttribute } from "../../model/agents/agent-report.ts";

type Attributes = Readonly<Record<string, string>>;

/**
 * Withholds transient attributes from the planner: reports and private attributes always, and changes of a delayed
 * attribute until no node has changed it for the delay. Nodes notice a common fault, such as a lost gateway, at
 * different times, and resources must not move meanwhile.
 */
export class HeldAttributes {
  /** The values that the planner still sees, by node and name. */
  readonly #held = new Map<string, Map<string, string>>();
  readonly #timers = new Timers();
  /** When each running delay began. It at most doubles, so that a flapping node cannot hide a fault of another. */
  readonly #since = new Map<string, Instant>();

  /** A first value is not delayed, because a restarted daemon would seem to have lost the attribute. */
  changed(now: Instant, node: string, names: readonly string[], before: Attributes): void {
    const held = this.#held.get(node) ?? new Map<string, string>();
    this.#held.set(node, held);
    for (const name of names) {
      const delayMs = Number(before[optionAttribute("delay", name)]);
      const value = held.get(name) ?? before[name];
      if (delayMs > 0 && value !== undefined) {
        held.set(name, value);
        const since = this.#since.get(name) ?? now;
        this.#since.set(name, since);
        this.#timers.set(name, Math.min(now, since + delayMs) + delayMs);
      } else held.delete(name);
    }
  }

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  /** Returns the attributes whose delay has ended. */
  release(now: Instant): string[] {
    const names = this.#timers.takeExpired(now);
    for (const name of names) {
      this.#since.delete(name);
      for (const held of this.#held.values()) held.delete(name);
    }
    return names;
  }

  forget(node: string): void {
    this.#held.delete(node);
  }

  forPlanner(node: string, attributes: Attributes): Map<string, string> {
    const entries = [...Object.entries(attributes), ...(this.#held.get(node) ?? [])];
    const isHidden = (name: string): boolean =>
      !hasTrait("transient", name, "rules") || optionAttribute("private", name) in attributes;
    return new Map(entries.filter(([name]) => !isHidden(name)));
  }
}
