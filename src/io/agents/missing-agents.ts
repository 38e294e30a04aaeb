import type { AgentCommand } from "../../model/agents/operation.ts";
import type { AgentLookup } from "./agent-lookup.ts";

const LOOK_EVERY_MS = 250;

/**
 * An upgrade restores a package's files within seconds. The wait is also limited to half of the
 * run's timeout.
 */
const PATIENCE_MS = 30_000;

export type Found = Extract<AgentLookup, { readonly found: true }>;

/**
 * Waits for an agent that has disappeared. A package manager may remove old files before it
 * installs new ones, and "not installed" would ban the resource from the node until a cleanup. An
 * agent that was never seen is reported as missing immediately.
 */
export class MissingAgents {
  readonly #seen = new Set<string>();
  readonly #waiting = new Map<number, NodeJS.Timeout>();

  /** The number of waiting runs. */
  get count(): number {
    return this.#waiting.size;
  }

  /**
   * Calls `onFound` with the agent and the remaining timeout, or `onMissing`. The call is
   * synchronous unless the run has to wait.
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

  /** Cancels the wait of a run. Returns false if the run was not waiting. */
  giveUp(runId: number): boolean {
    clearTimeout(this.#waiting.get(runId));
    return this.#waiting.delete(runId);
  }
}
