import { isRecorded } from "../../cib/record-access.ts";
import type { PowerStamp } from "../../cib/record-codecs.ts";
import type { RecordRow } from "../../cib/record-row.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Instant, Millis } from "../../core/units.ts";
import {
  checkInterval,
  isHeuristic,
  levelsFor,
  proofOf,
  switchesPower,
} from "../../fencing/device-use.ts";
import type { FencerInput, ProbeAnswer } from "../../fencing/fence-types.ts";
import type { FencingDevice } from "../../model/definition/definition.ts";
import { configuredGraceMs } from "../../model/definition/grace-period.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Silence, ThisNode } from "../contracts/this-node.ts";
import { type KnownFenceAgents, withAgentFacts } from "../settings/fencer-settings.ts";
import { peerGraceMs } from "./grace-agreement.ts";

/** The parts of fencing that `PowerProof` uses. */
interface PowerDevices {
  readonly agents: KnownFenceAgents;
  readonly checks: {
    readonly revision: number;
    saidOn(device: string, target: string, incarnation: number): boolean;
  };
  readonly trust: { isDistrusted(device: string, target: string): boolean };
  readonly queries: {
    probe(
      question: Omit<Extract<FencerInput, { kind: "probe" }>, "kind">,
      done: (output: { readonly answers: readonly ProbeAnswer[] }) => void,
    ): void;
  };
}

/** The pause between two questions to the same devices. */
const PAUSE_MS: Millis = 500;
const TIMEOUT_MS: Millis = 20_000;

interface Question {
  readonly target: string;
  readonly devices: readonly string[];
  readonly stamp: PowerStamp;
}

/**
 * Asks the power devices of a silent node for its state. "Off" from all devices of a topology level ends
 * the wait before its fencing, but only if they said "on" about the same incarnation under the same
 * definition. The DC learns that from its checks and records it in the CIB, since it may be the one to die.
 * An ambiguous "off" and that of a distrusted device prove nothing.
 */
export class PowerProof {
  /** When each question may be asked again; infinity while it is open. */
  readonly #askAt = new Map<string, Instant>();
  #looked: readonly unknown[] = [];
  #dueAt: Instant = Number.POSITIVE_INFINITY;

  get dueAt(): Instant {
    return this.#dueAt;
  }

  /** `silent`: the peers that this node would fence when their grace period or head start ends. */
  reconcile(node: ThisNode, fencing: PowerDevices, silent: readonly Silence[]): void {
    const facts = [
      node.view,
      node.cib,
      node.by,
      fencing.agents.agentFacts,
      fencing.checks.revision,
      silent.length,
    ];
    if (node.now < this.#dueAt && facts.every((each, i) => each === this.#looked[i])) return;
    this.#looked = facts;
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const [key, at] of this.#askAt) if (at <= node.now) this.#askAt.delete(key);
    const version = node.cib.definition?.version;
    for (const silence of silent) {
      const [target, stamp] = [silence.name, { incarnation: silence.incarnation, version }];
      for (const { record, devices } of powerLevelsOf(node, fencing, target)) {
        if (!isRecorded(node.cib, record, target, stamp)) continue;
        this.#ask(node, fencing, { target, devices, stamp }, () => {
          silence.isOff = true;
        });
      }
    }
    for (const [target, incarnation] of isDc(node) ? node.members() : []) {
      for (const { record, devices } of powerLevelsOf(node, fencing, target)) {
        if (devices.every((device) => fencing.checks.saidOn(device, target, incarnation))) {
          node.records.write(record, target, { incarnation, version });
        }
      }
    }
  }

  #ask(node: ThisNode, fencing: PowerDevices, question: Question, onAgreed: () => void): void {
    const { target, devices, stamp } = question;
    const key = `power ${target} ${stamp.incarnation}/${stamp.version} ${node.by?.term} ${devices.join()}`;
    const askAt = this.#askAt.get(key);
    if (askAt !== undefined) {
      this.#dueAt = Math.min(this.#dueAt, askAt);
      return;
    }
    this.#askAt.set(key, Number.POSITIVE_INFINITY);
    fencing.queries.probe({ key, target, devices, timeoutMs: TIMEOUT_MS }, ({ answers }) => {
      this.#askAt.set(key, node.now + PAUSE_MS);
      this.#dueAt = Math.min(this.#dueAt, node.now + PAUSE_MS);
      const agreeing = answers.filter(
        ({ device, power, isAmbiguous }) =>
          power === "off" && !isAmbiguous && !fencing.trust.isDistrusted(device, target),
      );
      if (devices.every((name) => agreeing.some(({ device }) => device === name))) onAgreed();
    });
  }
}

/** The levels that can prove that a node is off, each with its record. */
function powerLevelsOf(
  node: NodeFacts,
  fencing: PowerDevices,
  target: string,
): { record: RecordRow<PowerStamp, "node">; devices: string[] }[] {
  const { choices, quorum, policy } = node.definition;
  // Without a grace period, one of two nodes still waits for the other's head start.
  const waits =
    peerGraceMs(node, target) > 0 || (quorum.twoNode && configuredGraceMs(policy) === 0);
  if (!choices.fencingEnabled || !waits) return [];
  return levelsFor(withAgentFacts(node, fencing.agents), target).flatMap((level, index) => {
    const devices = level.map(({ device }) => device).filter((device) => !isHeuristic(device));
    if (devices.length === 0 || !devices.every(reportsPower)) return [];
    return { record: RECORDS.powerOn.of(index + 1), devices: devices.map(({ name }) => name) };
  });
}

/** A device whose checks are turned off is not asked routinely for this either. */
function reportsPower(device: FencingDevice): boolean {
  return (
    switchesPower(device) && proofOf(device) === "state" && checkInterval(device) !== undefined
  );
}
