import type { Instant } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { CoordinatorContext, Planner } from "../contracts/coordinator-ports.ts";
import { PlanRun } from "./plan-run.ts";

/** What a question is asked of. */
export interface QuestionPorts extends Pick<CoordinatorContext, "planner" | "slicedPlanner"> {
  /** A plan that counts is in the making. */
  readonly isPlanning: boolean;
}

interface Question {
  readonly input: Parameters<Planner>;
  readonly answer: (plan: Plan | undefined) => void;
}

export type QuestionInput =
  | { readonly kind: "tick" }
  | ({ readonly kind: "ask" } & Question)
  /** Nobody waits for the answers any more. */
  | { readonly kind: "drop" };

/** Who asked is to be given this plan. */
export interface QuestionAnswer extends Pick<Question, "answer"> {
  readonly plan: Plan | undefined;
}

/**
 * Plans that are only looked at: as things are, or as they would be. Nothing waits for them longer
 * than for a slice (PlanRun); they are made one after the other, while no plan is that counts. That
 * of a small cluster is there at once. The plan is of the moment at which it was asked for; where
 * none can be made the answer is undefined, for the plan that counts fails as well, which is reported.
 */
export class WhatIfPlans {
  readonly #ports: QuestionPorts;
  readonly #making = new PlanRun();
  readonly #waiting: Question[] = [];
  #due: Instant | undefined;

  constructor(ports: QuestionPorts) {
    this.#ports = ports;
  }

  nextDeadline(): Instant | undefined {
    return this.#due;
  }

  step(now: Instant, input: QuestionInput): QuestionAnswer[] {
    switch (input.kind) {
      case "tick":
        return this.#due !== undefined && this.#due <= now ? this.#proceed(now) : [];
      case "ask":
        this.#waiting.push(input);
        return this.#waiting.length === 1 ? this.#proceed(now) : [];
      case "drop":
        this.#waiting.length = 0;
        this.#making.drop();
        this.#due = undefined;
        return [];
    }
  }

  #proceed(now: Instant): QuestionAnswer[] {
    const answers: QuestionAnswer[] = [];
    const first = this.#waiting[0];
    if (first !== undefined && !this.#ports.isPlanning) {
      if (!this.#making.underWay) this.#making.begin(this.#ports, first.input);
      const plan = this.#making.proceed();
      if (!this.#making.underWay) {
        this.#waiting.shift();
        answers.push({ answer: first.answer, plan });
      }
    }
    this.#due = this.#waiting.length > 0 ? now : undefined;
    return answers;
  }
}
