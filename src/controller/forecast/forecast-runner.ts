import { errorText } from "../../core/error-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { plan } from "../../policy/make-plan.ts";
import type { Question } from "../contracts/coordinator-ports.ts";
import type { Forecast, PlanRequest } from "./loss-forecast.ts";

export type AskPlan = (question: Question, answer: (plan: Plan | undefined) => void) => void;

/** Runs a forecast without a daemon. */
export function completeForecast<Result>(forecast: Forecast<Result>, wall: WallTime): Result {
  let state = forecast.next();
  while (!state.done) {
    const { policy, status, explain = false } = state.value;
    state = forecast.next(plan(policy, status, wall, { explain }));
  }
  return state.value;
}

/** Runs a forecast on the DC, one plan at a time. The result is undefined if a plan is not made. */
export function runForecast<Result>(
  forecast: Forecast<Result>,
  ask: AskPlan,
  done: (result: Result | undefined, defect?: string) => void,
): void {
  const proceed = (...answer: [] | [Plan]): void => {
    let state: IteratorResult<PlanRequest, Result>;
    try {
      state = forecast.next(...answer);
    } catch (error) {
      // As in `PlanRun`: a defect of the engine must not end the daemon.
      done(undefined, errorText(error));
      return;
    }
    if (state.done) {
      done(state.value);
      return;
    }
    const { status, ...question } = state.value;
    ask({ ...question, otherwise: () => status }, (made) =>
      made === undefined ? done(undefined) : proceed(made),
    );
  };
  proceed();
}
