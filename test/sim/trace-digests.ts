import { createHash } from "node:crypto";
import type { ClusterRun } from "./cluster-simulation.ts";
import { simulateCluster } from "./cluster-simulation.ts";
import { simulateEdits } from "./edit-simulation.ts";
import { selectCases } from "./links/link-campaign.ts";
import { tryLinks } from "./links/link-trial.ts";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { simulateOperator } from "./operator-simulation.ts";
import { PROFILES } from "./profiles.ts";

type Wrap = NonNullable<ClusterRun["wrap"]>;

/** A run with a fixed seed. Each daemon's main thread is passed through `wrap`. */
export interface FixedRun {
  readonly name: string;
  play(wrap: Wrap): unknown;
}

/** Short runs of every profile, of the editing operator, and of some broken links. */
export function fixedRuns(from: number, count: number): FixedRun[] {
  return Array.from({ length: count }, (_, index) => from + index).flatMap((seed) => [
    ...PROFILES.map((profile) => ({
      name: `${profile.name} ${seed}`,
      play: (wrap: Wrap) => simulateCluster({ seed, profile, isShort: true, wrap }),
    })),
    ...OPERATOR_PROFILES.map((profile) => ({
      name: `${profile.name} ${seed}`,
      play: (wrap: Wrap) => simulateOperator({ seed, profile, isShort: true, wrap }),
    })),
    { name: `edits ${seed}`, play: (wrap: Wrap) => simulateEdits({ seed, wrap }) },
    ...selectCases("2", seed).map((each) => ({
      name: `links ${each.id}`,
      play: (wrap: Wrap) => {
        const [problem] = tryLinks(each, { wrap }).problems;
        if (problem !== undefined) throw new Error(problem);
      },
    })),
  ]);
}

/**
 * Hashes every output of every daemon, with its time: messages, stored bytes, agent runs, replies and log lines.
 * A change that only moves code leaves the digest as it is.
 */
export function digestOf(run: FixedRun): string {
  const hash = createHash("sha256");
  const hashBytes = (_key: string, value: unknown): unknown => {
    if (value instanceof Map || value instanceof Set) return [...value];
    if (!(value instanceof Uint8Array)) return value;
    hash.update(value);
    return value.length;
  };
  run.play((node) => ({
    nextDeadline: () => node.nextDeadline(),
    step(now, input) {
      const outputs = node.step(now, input);
      if (outputs.length > 0) hash.update(JSON.stringify([now, outputs], hashBytes));
      return outputs;
    },
  }));
  return hash.digest("hex").slice(0, 16);
}
