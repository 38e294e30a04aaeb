import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { TransitionLimits } from "../../transition/transition-events.ts";
import { propertyOf } from "./cluster-properties.ts";

/** Agents wait more than they compute: this is more than Pacemaker's default, twice the cores. */
const NODE_LIMIT = 16;

/** Bounds the answers that wait for the DC. Three nodes with the default node-action-limit never reach it. */
const BATCH_LIMIT = 512;

/** Pacemaker's default of load-threshold. */
const LOAD_THRESHOLD = 0.8;

/**
 * How much less work a loaded node is given: the load of each core, as a multiple of load-threshold,
 * and the part of node-action-limit that is left from there on. The steps are Pacemaker's
 * (controld_throttle.c); at the highest it leaves one action, whatever the limit.
 */
const STEPS = [
  { above: 2, part: 1 / 8 },
  { above: 1.6, part: 1 / 4 },
  { above: 1.2, part: 1 / 2 },
];

/** The part of the usual work that a node of this load can take; 1: all of it. */
export function workShareFor(loadPerCore: number, policy: PolicyDefinition): number {
  const threshold = thresholdOf(policy);
  if (threshold <= 0) return 1;
  return STEPS.find(({ above }) => loadPerCore > above * threshold)?.part ?? 1;
}

function thresholdOf(policy: PolicyDefinition): number {
  const text = propertyOf(policy, "load-threshold");
  const percent = text === undefined ? Number.NaN : Number.parseFloat(text);
  return Number.isNaN(percent) ? LOAD_THRESHOLD : percent / 100;
}

/** The coordinator's bounds on parallelism: those of the definition, and less for loaded nodes. */
export class WorkLimits {
  readonly #parts = new Map<string, number>();
  #limits: TransitionLimits = { batchLimit: 0, nodeLimit: NODE_LIMIT, migrationLimit: 0 };

  /** batch-limit, node-action-limit and migration-limit of the definition, from now on. */
  follow(policy: PolicyDefinition): TransitionLimits {
    this.#limits = {
      batchLimit: limit(policy, "batch-limit", BATCH_LIMIT),
      nodeLimit: limit(policy, "node-action-limit", NODE_LIMIT),
      migrationLimit: limit(policy, "migration-limit", 0),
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

  /** A node says which part of the usual work it can take. */
  told(node: string, part: number): void {
    if (part > 0 && part < 1) this.#parts.set(node, part);
    else this.#parts.delete(node);
  }
}

function limit(policy: PolicyDefinition, name: string, fallback: number): number {
  const value = Number(propertyOf(policy, name));
  return Number.isInteger(value) && value > 0 ? value : fallback;
}
