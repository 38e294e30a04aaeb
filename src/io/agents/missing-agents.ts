import type { AgentCommand } from "../../model/agents/operation.ts";
import type { AgentLookup } from "./agent-lookup.ts";

/** So often a missing agent is looked for. */
const LOOK_EVERY_MS = 250;

/** An upgrade puts a package's files back within seconds; it never takes more than half of the run's time. */
const PATIENCE_MS = 30_000;

export type Found = Extract<AgentLookup, { readonly found: true }>;

/**
 * Waits for agents that were there and are missing. A package manager may take a package's old files away
 * before it has put the new ones in place, and "not installed" would keep the resource off the node until
 * somebody cleans up. What this node never had is missing at once.
 */
export class MissingAgents {
  readonly #seen = new Set<string>();
  readonly #waiting = new Map<number, NodeJS.Timeout>();

  /** The runs that wait. */
  get count(): number {
    return this.#waiting.size;
  }

  /**
   * Calls `onFound` with the agent and the time that is left for its run, or `onMissing`; at once, if it is
   * clear at once.
   */
  find(
    command: AgentCommand,
    look: () => AgentLookup,
    onFound: (found: Found, timeoutMs: number) => void,
    onMissing: (lookup: Exclude<AgentLookup, Found>) => void,
  ): void {
    const { runId, timeoutMs } = command;
    const key = JSON.stringify(command.agent);
    const began = performance.now();
    const attempt = (waited: number): void => {
      this.#waiting.delete(runId);
      const lookup = look();
      if (lookup.found) {
        this.#seen.add(key);
        onFound(lookup, timeoutMs - waited);
      } else if (this.#seen.has(key) && waited < Math.min(PATIENCE_MS, timeoutMs / 2)) {
        const again = (): void => attempt(Math.round(performance.now() - began));
        this.#waiting.set(runId, setTimeout(again, LOOK_EVERY_MS));
      } else onMissing(lookup);
    };
    attempt(0);
  }

  /** Ends the wait of a run; false if it does not wait. */
  giveUp(runId: number): boolean {
    clearTimeout(this.#waiting.get(runId));
    return this.#waiting.delete(runId);
  }
}
