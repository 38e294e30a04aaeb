import type { Millis } from "../../core/units.ts";
import { switchesPower } from "../../fencing/device-use.ts";
import type { FencerOutput, ProbeAnswer } from "../../fencing/fence-types.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import type { PendingProbes } from "../contracts/machine-inputs.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type KnownFenceAgents, withAgentFacts } from "../settings/fencer-settings.ts";
import { type Question, type SurveyAnswer, surveyDevices } from "./device-survey.ts";
import type { DeviceTrust } from "./device-trust.ts";
import type { Liveness } from "./liveness.ts";

/** The part of the fencing state that is needed to query devices. */
export interface DeviceAccess extends KnownFenceAgents {
  readonly fencer: Fencer;
  readonly trust: DeviceTrust;
  readonly liveness: Liveness;
  readonly probes: PendingProbes;
  readonly routineProbes: PendingProbes;
}

/** A machine may run for a moment after its device has reported "off". */
const POWER_DOWN_MS: Millis = 2_000;

/**
 * Asks devices for the power state of a node. If a power device says "off" and the node was heard before
 * and after the question, the device is distrusted. Only "on" under the same condition restores trust:
 * for a silent node it may describe another machine. Any other state from a distrusted device is a failure.
 */
export function askDevices(
  node: ThisNode,
  fencing: DeviceAccess,
  question: Question,
  done: (answers: readonly SurveyAnswer[]) => void,
): void {
  const { target } = question;
  const { trust } = fencing;
  const incarnation = node.members().get(target);
  const { devices } = withAgentFacts(node, fencing);
  const saysPowerOff = ({ device, power }: ProbeAnswer): boolean =>
    power === "off" && devices.some((each) => each.name === device && switchesPower(each));
  const isDistrusted = ({ device }: ProbeAnswer): boolean =>
    trust.isDistrusted(node, device, target);
  const judged = (answer: ProbeAnswer): ProbeAnswer => {
    if (answer.power === undefined || !isDistrusted(answer)) return answer;
    const detail = `it reports "${answer.detail}", but is not trusted until it reports "on" while ${target} is online`;
    return { device: answer.device, ok: false, detail };
  };
  const probes = question.devices === undefined ? fencing.probes : fencing.routineProbes;
  surveyDevices(node, probes, question, (answers) => {
    const off = answers.filter(saysPowerOff);
    const on = answers.filter((answer) => answer.power === "on" && isDistrusted(answer));
    const finish = (isAlive: boolean): void => {
      for (const { device } of isAlive ? off : []) trust.distrust(node, device, target);
      for (const { device } of isAlive ? on : []) trust.restore(node, device, target);
      done(answers.map((answer) => (isAlive && on.includes(answer) ? answer : judged(answer))));
    };
    const isMember = incarnation !== undefined && node.members().get(target) === incarnation;
    // During a fencing, one of two power supplies may be off while the node runs.
    const isSwitching = fencing.fencer.switching().includes(target);
    if (off.length + on.length === 0 || !isMember || isSwitching) finish(false);
    else fencing.liveness.challenge(node, target, 0, finish);
  });
}

/** Tells the fencer whether a member that was verified off still answers, and if so distrusts the devices. */
export function challengeFenced(
  node: ThisNode,
  fencing: DeviceAccess,
  { target, devices }: Extract<FencerOutput, { kind: "challenge" }>,
): void {
  fencing.liveness.challenge(node, target, POWER_DOWN_MS, (isAlive) => {
    for (const device of isAlive ? devices : []) fencing.trust.distrust(node, device, target);
    node.events.add("fencer", { kind: "challenged", target, isAlive });
  });
}
