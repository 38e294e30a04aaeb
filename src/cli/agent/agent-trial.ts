import { describeExitCode, OCF } from "../../model/agents/exit-code.ts";
import type { AgentOutcome } from "../../model/agents/operation.ts";

/** One step of an agent test: the action, and the exit codes that OCF 1.1 requires. */
export interface TrialStep {
  readonly action: string;
  /** A short label, such as "after the start". */
  readonly when: string;
  readonly wanted: readonly number[];
  /** How a cluster would react to any other exit code. */
  readonly otherwise: string;
  /** Parameters to omit in this step. */
  readonly without?: readonly string[];
  /** If this step fails, the remaining steps are skipped. */
  readonly isVital?: boolean;
}

export interface StepResult {
  readonly action: string;
  readonly when: string;
  readonly ok: boolean;
  readonly rc: number | null;
  readonly durationMs: number;
  /** The unexpected result, with the agent's exit reason if it gave one. */
  readonly said?: string;
  readonly otherwise?: string;
}

const RUNS = "it would count as failed and be restarted repeatedly";
const AGAIN = "a cluster that repeats an operation after a lost reply would see a failure";

/** The first step, which checks that the resource is stopped. */
export const PROBE: TrialStep = {
  action: "monitor",
  when: "before the start",
  wanted: [OCF.notRunning],
  otherwise: "the cluster would treat it as already running here, or as unable to run here",
  isVital: true,
};

/** The steps of a resource's life cycle, from validation to the last stop. */
export function stepsOf(actions: ReadonlySet<string>, required: readonly string[]): TrialStep[] {
  const steps: TrialStep[] = [];
  const add = (
    action: string,
    when: string,
    wanted: readonly number[],
    otherwise: string,
  ): void => {
    steps.push({ action, when, wanted, otherwise });
  };
  const ok = [OCF.success];
  if (actions.has("validate-all")) {
    add(
      "validate-all",
      "with these parameters",
      ok,
      "correct parameters would be reported as wrong",
    );
    for (const name of required) {
      const wanted = [OCF.notConfigured, OCF.badArguments];
      const otherwise = "a mistake in the definition would only show when it is started";
      steps.push({
        action: "validate-all",
        when: `without ${name}`,
        wanted,
        otherwise,
        without: [name],
      });
    }
  }
  const fatal = "the cluster would try another node, and not come back to this one by itself";
  steps.push({ action: "start", when: "", wanted: ok, otherwise: fatal, isVital: true });
  add("monitor", "after the start", ok, RUNS);
  add("start", "once more", ok, AGAIN);
  add("monitor", "after the second start", ok, RUNS);
  if (actions.has("notify")) add("notify", "", ok, "nothing: results of notify are ignored");
  if (actions.has("promote")) {
    const role = "the cluster would not know which instance is the promoted one";
    add("promote", "", ok, "the instance would be demoted, stopped and started");
    add("monitor", "when promoted", [OCF.runningPromoted], role);
    add("promote", "once more", ok, AGAIN);
    add("demote", "", ok, "the instance would be stopped");
    add("monitor", "after the demotion", ok, role);
  }
  for (const action of ["reload-agent", "reload"]) {
    if (!actions.has(action)) continue;
    add(action, "", ok, "a changed parameter would cause a restart");
    add("monitor", `after ${action}`, ok, RUNS);
    break;
  }
  if (actions.has("migrate_to") && actions.has("migrate_from")) {
    const moved =
      "it would be stopped on one node and started on the other instead of migrating live";
    add("migrate_to", "to this machine itself", ok, moved);
    add("migrate_from", "from this machine itself", ok, moved);
    add("monitor", "after the migration", ok, RUNS);
  }
  return [...steps, ...lastSteps()];
}

/** The final steps, which run even after a failure. */
export function lastSteps(): TrialStep[] {
  const ok = [OCF.success];
  const fence = "the node would be fenced, or the resource blocked";
  return [
    { action: "stop", when: "", wanted: ok, otherwise: fence },
    { action: "monitor", when: "after the stop", wanted: [OCF.notRunning], otherwise: fence },
    { action: "stop", when: "once more", wanted: ok, otherwise: fence },
  ];
}

export function judge(step: TrialStep, outcome: AgentOutcome, reason: string): StepResult {
  const { rc = null, durationMs } = outcome;
  const { action, when, wanted, otherwise } = step;
  const ok = rc !== null && wanted.includes(rc);
  const result = { action, when, ok, rc, durationMs: Math.round(durationMs) };
  if (ok) return result;
  const got = rc === null ? (outcome.message ?? "no exit code") : `${rc}, ${describeExitCode(rc)}`;
  const expected = wanted.map((each) => `${each} (${describeExitCode(each)})`).join(" or ");
  const own = reason === "" ? "" : `: ${reason}`;
  return { ...result, said: `${got}${own}; it should be ${expected}`, otherwise };
}
