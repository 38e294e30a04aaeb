import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { TransitionLimits } from "../../transition/transition-events.ts";

/** Higher than Pacemaker's default of twice the cores, because agents mostly wait. */
const NODE_LIMIT = 16;

/** Bounds the answers that wait for the DC. Three nodes with the default node-action-limit never reach it. */
const BATCH_LIMIT = 512;

/**
 * Maps the load per core, as a multiple of load-threshold, to a share of node-action-limit. The
 * thresholds are those of Pacemaker (controld_throttle.c), which allows a single action at the
 * highest.
 */
const STEPS = [
  { above: 2, part: 1 / 8 },
  { above: 1.6, part: 1 / 4 },
  { above: 1.2, part: 1 / 2 },
];

/** The share of the usual work, at most 1, that a node with this load can take. */
export function workShareFor(loadPerCore: number, policy: PolicyDefinition): number {
  const threshold = propertyOf(policy, "load-threshold") / 100;
  if (threshold <= 0) return 1;
  return STEPS.find(({ above }) => loadPerCore > above * threshold)?.part ?? 1;
}

/** The coordinator's bounds on parallelism: those of the definition, and less for loaded nodes. */
export class WorkLimits {
  readonly #parts = new Map<string, number>();
  #limits: TransitionLimits = { batchLimit: 0, nodeLimit: NODE_LIMIT, migrationLimit: 0 };

  /** Adopts batch-limit, node-action-limit and migration-limit from the policy. */
  follow(policy: PolicyDefinition): TransitionLimits {
    this.#limits = {
      batchLimit: limit(propertyOf(policy, "batch-limit"), BATCH_LIMIT),
      nodeLimit: limit(propertyOf(policy, "node-action-limit"), NODE_LIMIT),
      migrationLimit: limit(propertyOf(policy, "migration-limit"), 0),
    };
    return this.current();
  }

  current(): TransitionLimits {
    const { nodeLimit } = this.#limits;
    const ofNode = ([name, part]: [string, number]): [string, number] => [
      name,
      Math.max(1, Math.floor(nodeLimit * part)),
    ];
    return { ...this.#limits, nodeLimits: new Map([...this.#parts].map(ofNode)) };
  }

  /** Records the share of the usual work that a node can take. */
  told(node: string, part: number): void {
    if (part > 0 && part < 1) this.#parts.set(node, part);
    else this.#parts.delete(node);
  }
}

function limit(value: number, fallback: number): number {
  return value > 0 ? value : fallback;
}
