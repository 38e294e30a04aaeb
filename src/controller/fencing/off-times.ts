import { isRecorded, recordOf } from "../../cib/record-access.ts";
import type { OffSamples } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { textHash } from "../../core/text-hash.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import {
  type DeviceUse,
  isHeuristic,
  isRunnable,
  levelsFor,
  proofOf,
} from "../../fencing/device-use.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import { isSecretName } from "../../model/definition/secret-mask.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

const SAMPLES = 5;

/** The time of a device that has not been measured. */
const ASSUMED_MS: Millis = 10_000;

/** A measured device may take twice as long next time, but at most this much longer. */
const VARIATION_MS: Millis = 5_000;

export interface OffTime {
  /** The longest recorded time; 0 if there is none. */
  readonly measuredMs: Millis;
  /** The time to allow for the slowest device. */
  readonly allowedMs: Millis;
  /** Every device of the node has been measured. */
  readonly isMeasured: boolean;
}

/** How long the devices take to switch a node off, according to the CIB. */
export function offTime(node: NodeFacts, target: string): OffTime {
  const times = usesOf(node, target).map((use) => {
    const ms = Math.max(0, ...samplesOf(node, use));
    return { ms, allowed: ms === 0 ? assumedMs(use) : ms + Math.min(ms, VARIATION_MS) };
  });
  return {
    measuredMs: Math.max(0, ...times.map(({ ms }) => ms)),
    allowedMs: Math.max(0, ...times.map(({ allowed }) => allowed)),
    isMeasured: times.every(({ ms }) => ms > 0),
  };
}

/**
 * Learns from fencings how long each device takes. An `off` for a machine that is already off returns at once,
 * and so may one that is not verified. Such a time counts only if it is longer than expected.
 */
export class OffTimes {
  readonly #node: ThisNode;
  /** When a device reported a node as on, if that was the last answer. */
  readonly #onAt = new Map<string, Instant>();
  /** Values by node and device. A survivor can commit them only after its election. */
  readonly #unrecorded = new Map<string, { target: string; name: string; value: OffSamples }>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  probed({ target, answers }: Extract<FencerOutput, { kind: "probed" }>): void {
    if (answers.some(({ power }) => power === "off")) this.#onAt.delete(target);
    else if (answers.some(({ power }) => power === "on")) this.#onAt.set(target, this.#node.now);
  }

  fenced(result: Extract<FencerOutput, { kind: "fenced" }>): void {
    const node = this.#node;
    const { target, operation, deviceMs, durationMs } = result;
    const { twoNode, pingTargets } = node.definition.quorum;
    if (deviceMs === undefined || operation === "on" || durationMs === 0) return;
    if (!twoNode && pingTargets.length === 0) return;
    const since = node.silenceOf(target)?.since ?? node.now;
    const wasMember =
      node.members().has(target) ||
      (node.silenceOf(target)?.incarnation !== undefined && since > node.now - durationMs);
    const wasOn = wasMember || (this.#onAt.get(target) ?? since) > since;
    this.#onAt.delete(target);
    for (const use of usesOf(node, target)) {
      const ms = Math.ceil(deviceMs[use.device.name] ?? 0);
      const before = samplesOf(node, use);
      const isTypical = wasOn && proofOf(use.device) === "state";
      if (ms <= (isTypical ? 0 : Math.max(0, ...before) || assumedMs(use))) continue;
      const { name } = use.device;
      const value = { digest: digestOf(use), samples: [...before, ms].slice(-SAMPLES) };
      this.#unrecorded.set(`${target} ${name}`, { target, name, value });
    }
  }

  reconcile(): void {
    const node = this.#node;
    for (const [key, { target, name, value }] of this.#unrecorded) {
      const isDefined = node.definition.nodes.some((each) => each.name === target);
      const record = RECORDS.offTimes.of(name);
      if (!isDefined || isRecorded(node.cib, record, target, value)) this.#unrecorded.delete(key);
      else if (isDc(node)) node.records.write(record, target, value);
    }
  }
}

function usesOf({ definition }: NodeFacts, target: string): DeviceUse[] {
  const uses = levelsFor(definition.fencing, target).flat();
  return uses.filter(({ device }) => isRunnable(device) && !isHeuristic(device));
}

function samplesOf(node: NodeFacts, use: DeviceUse): readonly Millis[] {
  const times = recordOf(node.cib, RECORDS.offTimes.of(use.device.name), use.target);
  return times?.digest === digestOf(use) ? times.samples : [];
}

function assumedMs(use: DeviceUse): Millis {
  return ASSUMED_MS + agentDelay(use);
}

/** A fence agent waits for its parameter `delay` before it switches a node off. */
export function agentDelay({ device }: DeviceUse): Millis {
  return parseDuration(device.params.get("delay") ?? "") ?? 0;
}

function digestOf({ device: { agent, params, options }, plug }: DeviceUse): string {
  const open = [...params].filter(([name]) => !isSecretName(name)).sort();
  return textHash(JSON.stringify([agent, open, plug, options.get("off-action")])).toString(16);
}
