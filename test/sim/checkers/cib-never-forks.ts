import type { SimulatedHost } from "../simulated-host.ts";
import { type Checker, type NodeObservation, takeoversOf } from "./checker.ts";

/**
 * State machine safety (Raft thesis, figure 3.2): the CIB at one index is the same on every node
 * that ever reaches it; so nothing that was committed is lost or changed.
 */
export class CibNeverForks implements Checker {
  readonly name = "cib-never-forks";
  readonly #texts = new Map<string, { text: string; host: string }>();
  readonly #seen = new Map<string, string>();

  afterStep(host: SimulatedHost, seen: NodeObservation): string | undefined {
    const key = `${takeoversOf(seen)} ${seen.cibIndex}`;
    if (this.#seen.get(host.name) === key) return undefined;
    this.#seen.set(host.name, key);
    const text = seen.cibText();
    const known = this.#texts.get(key);
    if (known === undefined) {
      this.#texts.set(key, { text, host: host.name });
    } else if (known.text !== text) {
      return `CIB ${seen.cibIndex} differs:\n  ${known.host}: ${known.text}\n  ${host.name}: ${text}`;
    }
    return undefined;
  }

  onFoundedAnew(): undefined {
    this.#texts.clear();
    this.#seen.clear();
  }

  onDaemonEnd(host: SimulatedHost): undefined {
    this.#seen.delete(host.name);
  }
}
