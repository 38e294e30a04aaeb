import type { FencerInput, ProbeAnswer } from "../../fencing/fence-types.ts";
import type { PendingProbes } from "../contracts/machine-inputs.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { callersFor, failuresText } from "./device-callers.ts";

export type Question = Omit<Extract<FencerInput, { kind: "probe" }>, "kind">;

/** A routine check asks this many nodes, and more only while none has reached the device. */
export const ROUTINE_CALLERS = 4;

/** This many calls can time out before an operator's command does. */
const CALLERS_MAX = 16;

export interface SurveyAnswer extends ProbeAnswer {
  /** The nodes whose call failed. The answer is still `ok` if another node can fence with the device. */
  readonly failsFrom?: readonly string[];
}

type CallerAnswer = ProbeAnswer & { readonly caller: string };

/**
 * Asks the devices of a node from each of its peers in turn, and merges the answers by device. There are none
 * if the survey was interrupted.
 */
export function surveyDevices(
  node: ThisNode,
  probes: PendingProbes,
  question: Question,
  done: (answers: readonly SurveyAnswer[]) => void,
): void {
  const isRoutine = question.devices !== undefined;
  const members = [...node.members()];
  const asked: string[] = [];
  const all: CallerAnswer[] = [];
  const askNext = (): void => {
    const callers = callersFor(node, question.target);
    const valid = all.filter(({ caller }) => callers.includes(caller));
    const limit = isRoutine && valid.some(({ ok }) => ok) ? ROUTINE_CALLERS : CALLERS_MAX;
    const via = asked.length < limit ? callers.find((name) => !asked.includes(name)) : undefined;
    if (via === undefined) {
      const devices = [...new Set(valid.map(({ device }) => device))];
      done(devices.map((name) => merge(valid.filter(({ device }) => device === name))));
      return;
    }
    asked.push(via);
    probes.set(question.key, ({ answers }) => {
      all.push(...answers.map((answer) => ({ ...answer, caller: via })));
      // A routine check yields to a failover.
      const isAnyLost = members.some(
        ([name, incarnation]) => node.members().get(name) !== incarnation,
      );
      if (answers.length === 0 || (isRoutine && isAnyLost)) done([]);
      else askNext();
    });
    node.events.add("fencer", { kind: "probe", ...question, via });
  };
  askNext();
}

/** A definite "off" prevails, so that a device that misreports to any node is distrusted. */
function merge(answers: readonly CallerAnswer[]): SurveyAnswer {
  const isOn = answers.some(({ power }) => power === "on");
  const judged = answers.map((answer) =>
    isOn && answer.isAmbiguous
      ? { ...answer, ok: false, detail: "its status command exits with 2" }
      : answer,
  );
  const good = judged.filter(({ ok }) => ok);
  const bad = judged.filter(({ ok }) => !ok);
  const { caller: _, ...chosen } = good.find(({ power }) => power === "off") ?? good[0] ?? bad[0]!;
  if (bad.length === 0) return chosen;
  const failsFrom = bad.map(({ caller }) => caller);
  const reasons = [...new Set(bad.map(({ detail }) => detail))].join("; ");
  const detail = chosen.ok
    ? `${chosen.detail}, but ${failsFrom.join(", ")} cannot reach it: ${reasons}`
    : failuresText(bad);
  return { ...chosen, detail, failsFrom };
}
