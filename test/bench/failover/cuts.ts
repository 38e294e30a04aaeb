import type { Lab } from "../../../src/tools/lab/lab.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import type { Prober } from "../../support/prober.ts";

export interface Case {
  readonly interval: number;
  readonly nodes: number;
  readonly runs: number;
  /** They move together with the one that the client asks for. */
  readonly further?: readonly string[];
  /** Ours only: each of those addresses is a resource of its own. */
  readonly isSeparate?: boolean;
  /** Ours only: the daemon of another build. */
  readonly program?: string;
  /** Ours only: more cluster properties, as in `grace-period: 0`. */
  readonly properties?: string | undefined;
  /** Ours only: the node that is cut off is the DC as well. */
  readonly losesDc?: boolean;
  /** How long a cluster has run when the first cut comes. */
  readonly settleMs: number;
}

/** Between the return of a node and the next cut: what the return sets off is no part of the outage. */
const CALM_MS = 2_000;

/** … and a peer counts as regular after ten advertisements in a row. */
const CALM_INTERVALS = 11;

/**
 * Cuts the link of the node that has the address, again and again; each outage as the client saw
 * it. `owner`: that node, once all is settled.
 */
export async function outagesByCut(
  program: string,
  { interval, runs }: Case,
  lab: Lab,
  prober: Prober,
  owner: () => Promise<LabNode>,
): Promise<number[]> {
  const outages: number[] = [];
  while (outages.length < runs) {
    const node = await owner();
    // Vary the phase of the cut against the advertisements.
    await pause(
      Math.max(CALM_MS, CALM_INTERVALS * interval) + Math.random() * Math.max(interval, 100),
    );
    // At 10 ms a busy machine may make a node look dead for a moment, ours and the peer's.
    if (prober.current !== node.name) {
      process.stderr.write(`${program} had moved the address before a cut: that cut is left out\n`);
      continue;
    }
    const seen = prober.answers.length;
    lab.setCable(node, false, 0);
    await prober.awaitChange(seen, 30_000);
    outages.push(prober.answers[seen]!.gapMs);
    await pause(300);
    lab.setCable(node, true, 0);
  }
  return outages;
}

async function pause(ms: number): Promise<void> {
  await new Promise((done) => setTimeout(done, ms));
}

export function nodeNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `node${i + 1}`);
}
