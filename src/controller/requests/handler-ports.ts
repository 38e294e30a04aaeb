import type { WallTime } from "../../core/units.ts";
import type { Cib, CibCommand, CibResult, Override } from "../../model/cluster/cib.ts";
import type { Feature } from "../../model/cluster/feature.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { DrillRequest } from "../../model/definition/drill-result.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type {
  AttributeRequest,
  ControlFailure,
  ControlRequest,
  RunReport,
  WhatIfRequest,
} from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { Question } from "../contracts/coordinator-ports.ts";
import type { Respond } from "../contracts/replies.ts";
import type { Timeline } from "../timeline/timeline.ts";
import type { WhatIfQuestion } from "./what-if-requests.ts";

/** What the handler may look at and ask for. It changes nothing by itself but through these. */
export interface RequestPorts {
  /** True: a quorum is behind this coordinator, so the CIB may be changed. */
  readonly quorate: boolean;
  wall(): WallTime;
  cib(): Cib;
  definition(): Definition;
  report(plan: Plan | undefined): StatusReport;
  /** The question whose plan a status is made from. */
  statusQuestion(): Question;
  timeline(): Timeline;
  /** Answers, at once or later, with the plan as things are now, or with another policy or tickets. */
  whatIf(question: Question, answer: (plan: Plan | undefined) => void): void;
  dropQuestions(): void;
  /** What a what-if request asks; or why it can't be answered. */
  whatIfQuestion(request: WhatIfRequest): WhatIfQuestion | ControlFailure;
  withOverride(override: Override): PolicyDefinition;
  withDefinition(definition: Definition): PolicyDefinition;
  /** Members that can't do that. */
  nodesWithout(feature: Feature): readonly string[];
  settled(): boolean;
  /** What the agents of these instances said last. */
  lastRuns(instances: readonly string[]): readonly RunReport[];
  propose(command: CibCommand, done: (result: CibResult) => void): void;
  cleanup(
    resource: string | undefined,
    node: string | undefined,
  ): { resource: string; node: string }[];
  fail(request: Extract<ControlRequest, { method: "fail" }>, respond: Respond): void;
  drill(request: DrillRequest, respond: Respond): void;
  fence(request: Extract<ControlRequest, { method: "fence" }>, respond: Respond): void;
  /** Of other nodes, and those that the CIB keeps. */
  attribute(request: AttributeRequest, respond: Respond): void;
}

/** What a change takes that is shown with its consequences before it is committed. */
export interface PlannedChanges {
  readonly ports: RequestPorts;
  /** Answers `then` with a plan as it would be, or the one who asks with a refusal. */
  whatIf(question: Question, respond: Respond, then: (plan: Plan | undefined) => void): void;
  commit(
    command: CibCommand,
    respond: Respond,
    answer: (result: Extract<CibResult, { ok: true }>) => unknown,
  ): void;
}
