/** The values that a setting of the cluster may have, given the commands that one client issued in sequence. */
export class RememberedSetting {
  /** The value of the last acknowledged command, or the last one observed. */
  value: string;
  /** A command that failed or timed out may still take effect. */
  readonly #unacknowledged = new Set<string>();
  readonly #replaced = new Set<string>();

  constructor(value: string) {
    this.value = value;
  }

  record(value: string, isAcknowledged: boolean): void {
    if (isAcknowledged) {
      this.#replaced.add(this.value);
      this.value = value;
    } else this.#unacknowledged.add(value);
  }

  allows(value: string): boolean {
    return value === this.value || this.#unacknowledged.has(value);
  }

  /** Whether the setting may have had this value at any time since it was observed. */
  mayHaveBeen(value: string): boolean {
    return this.allows(value) || this.#replaced.has(value);
  }
}
