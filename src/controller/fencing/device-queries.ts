import type { Millis } from "../../core/units.ts";
import { switchesPower } from "../../fencing/device-use.ts";
import type { FencerOutput, ProbeAnswer } from "../../fencing/fence-types.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import type { PendingProbes } from "../contracts/machine-inputs.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import { type Question, type SurveyAnswer, surveyDevices } from "./device-survey.ts";
import type { DeviceTrust } from "./device-trust.ts";
import type { FenceAgents } from "./fence-agents.ts";
import type { Liveness } from "./liveness.ts";

type Probed = Extract<FencerOutput, { kind: "probed" }>;

/** A machine may run for a moment after its device has reported "off". */
const POWER_DOWN_MS: Millis = 2_000;

interface DeviceQueriesDeps {
  readonly node: ThisNode;
  readonly agents: FenceAgents;
  readonly trust: DeviceTrust;
  readonly fencer: Fencer;
  readonly liveness: Liveness;
}

/** The questions about power states that this node has put to its fencer. */
export class DeviceQueries {
  readonly #node: ThisNode;
  readonly #agents: FenceAgents;
  readonly #trust: DeviceTrust;
  readonly #fencer: Fencer;
  readonly #liveness: Liveness;
  readonly #probes: PendingProbes = new Map();
  /** Those that no operator is waiting for. */
  readonly #routineProbes: PendingProbes = new Map();

  constructor(deps: DeviceQueriesDeps) {
    this.#node = deps.node;
    this.#agents = deps.agents;
    this.#trust = deps.trust;
    this.#fencer = deps.fencer;
    this.#liveness = deps.liveness;
  }

  /**
   * Asks devices for the power state of a node. If a power device says "off" and the node was heard before
   * and after the question, the device is distrusted. Only "on" under the same condition restores trust:
   * for a silent node it may describe another machine. Any other state from a distrusted device is a failure.
   */
  ask(question: Question, done: (answers: readonly SurveyAnswer[]) => void): void {
    const node = this.#node;
    const { target } = question;
    const incarnation = node.members().get(target);
    const { devices } = withAgentFacts(node, this.#agents);
    const saysPowerOff = ({ device, power }: ProbeAnswer): boolean =>
      power === "off" && devices.some((each) => each.name === device && switchesPower(each));
    const isDistrusted = ({ device }: ProbeAnswer): boolean =>
      this.#trust.isDistrusted(device, target);
    const judged = (answer: ProbeAnswer): ProbeAnswer => {
      if (answer.power === undefined || !isDistrusted(answer)) return answer;
      const detail = `it reports "${answer.detail}", but is not trusted until it reports "on" while ${target} is online`;
      return { device: answer.device, ok: false, detail };
    };
    const probes = question.devices === undefined ? this.#probes : this.#routineProbes;
    surveyDevices(node, probes, question, (answers) => {
      const off = answers.filter(saysPowerOff);
      const on = answers.filter((answer) => answer.power === "on" && isDistrusted(answer));
      const finish = (isAlive: boolean): void => {
        for (const { device } of isAlive ? off : []) this.#trust.distrust(device, target);
        for (const { device } of isAlive ? on : []) this.#trust.restore(device, target);
        done(answers.map((answer) => (isAlive && on.includes(answer) ? answer : judged(answer))));
      };
      const isMember = incarnation !== undefined && node.members().get(target) === incarnation;
      // During a fencing, one of two power supplies may be off while the node runs.
      const isSwitching = this.#fencer.switching().includes(target);
      if (off.length + on.length === 0 || !isMember || isSwitching) finish(false);
      else this.#liveness.challenge(target, 0, finish);
    });
  }

  /** Tells the fencer whether a member that was verified off still answers, and if so distrusts the devices. */
  challengeFenced({ target, devices }: Extract<FencerOutput, { kind: "challenge" }>): void {
    this.#liveness.challenge(target, POWER_DOWN_MS, (isAlive) => {
      for (const device of isAlive ? devices : []) this.#trust.distrust(device, target);
      this.#node.events.add("fencer", { kind: "challenged", target, isAlive });
    });
  }

  /** Asks devices once, from one node, and does not judge their answers. */
  probe(question: Question, done: (output: Probed) => void): void {
    this.#routineProbes.set(question.key, done);
    this.#node.events.add("fencer", { kind: "probe", ...question });
  }

  answered(output: Probed): void {
    const probes = this.#probes.has(output.key) ? this.#probes : this.#routineProbes;
    const answer = probes.get(output.key);
    probes.delete(output.key);
    answer?.(output);
  }

  /** Ends all questions without answers. */
  cancelAll(): void {
    const probes = [...this.#probes, ...this.#routineProbes];
    this.#probes.clear();
    this.#routineProbes.clear();
    for (const [key, told] of probes) told({ kind: "probed", key, target: "", answers: [] });
  }

  /** Whether an operator is waiting for an answer. */
  get isAwaited(): boolean {
    return this.#probes.size > 0;
  }
}
