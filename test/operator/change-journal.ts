/** Values by setting: `revision`, and the id of each override that is set. */
export type ObservedSettings = Readonly<Record<string, string>>;

export interface Change {
  readonly setting: string;
  /** Undefined for the removal of an override. */
  readonly value: string | undefined;
  readonly isAcknowledged: boolean;
  /** The node that took the command, and its DC. */
  readonly holders: readonly string[];
}

/** The changes of one client since all nodes last agreed. */
export class ChangeJournal {
  readonly #agreed: ObservedSettings;
  readonly #changes: Change[] = [];
  readonly #setAside = new Set<Change>();

  constructor(agreed: ObservedSettings) {
    this.#agreed = agreed;
  }

  record(change: Change): void {
    this.#changes.push(change);
  }

  /** Status reports that a node's state was set aside. The changes made there so far may be gone. */
  notice(node: string): void {
    for (const change of this.#changes) {
      if (change.holders.includes(node)) this.#setAside.add(change);
    }
  }

  /** Describes a setting whose last acknowledged change is gone without notice. */
  findLoss(observed: ObservedSettings): string | undefined {
    const changed = this.#changes.map(({ setting }) => setting);
    for (const name of new Set([...Object.keys({ ...this.#agreed, ...observed }), ...changed])) {
      const changes = this.#changes.filter(({ setting }) => setting === name);
      const last = changes.findLastIndex(
        (each) => each.isAcknowledged && !this.#setAside.has(each),
      );
      const expected = last < 0 ? this.#agreed[name] : changes[last]!.value;
      // A command that failed may still take effect, at any time.
      const possible = changes.filter((each, index) => index > last || !each.isAcknowledged);
      if (![expected, ...possible.map(({ value }) => value)].includes(observed[name])) {
        return `${name} is ${observed[name] ?? "absent"}, not ${expected ?? "absent"}`;
      }
    }
    return undefined;
  }
}
