import type { SimulatedHost } from "../simulated-host.ts";
import { type Checker, type NodeObservation, takeoversOf } from "./checker.ts";

/** Election safety (Raft thesis, figure 3.2): at most one node acts as the DC in one term. */
export class OneDcPerTerm implements Checker {
  readonly name = "one-dc-per-term";
  readonly #leaders = new Map<string, string>();

  afterStep(host: SimulatedHost, seen: NodeObservation): string | undefined {
    if (!seen.leads) return undefined;
    const key = `${takeoversOf(seen)} ${seen.term}`;
    const leader = this.#leaders.get(key);
    if (leader === undefined) this.#leaders.set(key, host.name);
    else if (leader !== host.name) return `${leader} and ${host.name} both lead term ${seen.term}`;
    return undefined;
  }
}
