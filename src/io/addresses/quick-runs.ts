import type { AgentCommand, AgentOutcome, GuardEntry } from "../../model/agents/operation.ts";
import type { AddressClaim } from "../../model/network/announcement.ts";
import { OWN_AGENT_DIR } from "../agents/agent-lookup.ts";
import { hasLifetime } from "./address-lifetimes.ts";
import { QuickVip, ROUTES_ONLY } from "./quick-vip.ts";

/** Runs of the vip agent that need no process; see QuickVip. */
export class QuickRuns {
  /** Created for the first address: a node without addresses needs no helper. */
  #vip: QuickVip | undefined;
  readonly #running = new Map<number, { isCancelled: boolean }>();
  readonly #onClaim: ((claim: AddressClaim) => void) | undefined;

  constructor(onClaim?: (claim: AddressClaim) => void) {
    this.#onClaim = onClaim;
  }

  get count(): number {
    return this.#running.size;
  }

  /** Starts the helper now. */
  prepare(): QuickVip {
    this.#vip ??= new QuickVip([], this.#onClaim);
    return this.#vip;
  }

  /**
   * Returns false if the command is not eligible. Otherwise `onDone` receives either the outcome or
   * a command that the agent must still run.
   */
  begin(
    command: AgentCommand,
    file: string,
    onDone: (outcome: AgentOutcome | undefined, rest: AgentCommand) => void,
  ): boolean {
    const { runId, action, env, timeoutMs } = command;
    if (action === "validate-all") return false;
    // An agent of the same name may take precedence over ours.
    if (file !== `${OWN_AGENT_DIR}/vip`) return false;
    const startedAt = performance.now();
    const run = { isCancelled: false };
    this.#running.set(runId, run);
    this.prepare().lifetimes.follow(command);
    void this.prepare()
      .run(action, env)
      .then((rc) => {
        this.#running.delete(runId);
        const durationMs = performance.now() - startedAt;
        const said = { stdout: "", stderr: "", durationMs };
        const rest = { ...command, timeoutMs: Math.max(1, timeoutMs - durationMs) };
        if (run.isCancelled) onDone({ ...said, rc: undefined, reason: "cancelled" }, rest);
        else if (rc === undefined) onDone(undefined, rest);
        else if (rc === "routes") onDone(undefined, { ...rest, env: { ...env, ...ROUTES_ONLY } });
        else onDone({ ...said, rc, reason: "exited" }, rest);
      });
    return true;
  }

  renewAddresses(active: readonly GuardEntry[]): void {
    const entries = active.filter(hasLifetime);
    (entries.length > 0 ? this.prepare() : this.#vip)?.lifetimes.keep(entries);
  }

  /** The current request completes, but the agent is not run after it. */
  cancel(runId: number): void {
    const run = this.#running.get(runId);
    if (run !== undefined) run.isCancelled = true;
  }

  close(): void {
    this.#vip?.close();
  }
}
