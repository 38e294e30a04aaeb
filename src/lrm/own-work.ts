import type { Millis, WallTime } from "../core/units.ts";
import type { LocalStatus, OwnOperation } from "../model/agents/operation.ts";
import type { LocalInstance } from "./local-instance.ts";

/** The key of the first round of checks. No resource has an empty name. */
const CHECKS = "";

/** Lists the work that this node does without an order, so that the DC does not report a result before it has one. */
export class OwnWork {
  readonly #wallClock: () => WallTime;
  readonly #onChange: () => void;
  readonly #operations = new Map<string, OwnOperation>();
  #checksVersion: number | undefined;

  constructor(wallClock: () => WallTime, onChange: () => void) {
    this.#wallClock = wallClock;
    this.#onChange = onChange;
  }

  status(): Pick<LocalStatus, "ownWork" | "checksVersion"> {
    return {
      ...(this.#operations.size > 0 && { ownWork: [...this.#operations.values()] }),
      ...(this.#checksVersion !== undefined && { checksVersion: this.#checksVersion }),
    };
  }

  /** Call whenever the queue or the run of the instance may have changed. */
  follow({ resource, ownRequest }: LocalInstance): void {
    this.#set(resource, ownRequest);
  }

  /** `timeoutMs` is the longest timeout of the checks without a first result; undefined if all have one. */
  setChecks(version: number, timeoutMs: Millis | undefined): void {
    if (version !== this.#checksVersion) this.#onChange();
    this.#checksVersion = version;
    this.#set(CHECKS, timeoutMs === undefined ? undefined : { operation: "check", timeoutMs });
  }

  #set(key: string, work: Pick<OwnOperation, "operation" | "timeoutMs"> | undefined): void {
    if (work?.operation === this.#operations.get(key)?.operation) return;
    this.#onChange();
    if (work === undefined) this.#operations.delete(key);
    else {
      const { operation, timeoutMs } = work;
      const resource = key === CHECKS ? null : key;
      this.#operations.set(key, { operation, resource, since: this.#wallClock(), timeoutMs });
    }
  }
}
