import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ApplyReport } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import { afterElections, electing } from "../revert/elections.ts";
import { newWatch } from "../revert/new-watch.ts";
import { refuseWatch } from "../revert/revert-refusals.ts";
import type { PlannedChanges } from "./handler-ports.ts";

/** For `--revert-on-failure`: calls `then` with the report and its watch, or `respond` with a refusal. */
export function withWatch(
  requests: PlannedChanges,
  next: Definition,
  report: ApplyReport,
  respond: Respond,
  then: (report: ApplyReport) => void,
): void {
  const { ports } = requests;
  const old = ports.definition();
  const refusal = refuseWatch(old, next);
  if (refusal !== undefined) {
    respond(refusal);
    return;
  }
  // `resource restart` stops a resource with an override that expires. The resource is meant to return.
  const pauses = ports
    .cib()
    .overrides.flatMap(({ id, kind, expires }) =>
      kind === "stop" && expires !== undefined ? id : [],
    );
  const resumed = pauses.length > 0 && { policy: ports.withOverride(undefined, pauses) };
  requests.whatIf({ explain: true, ...resumed }, respond, (plan) => {
    if (plan === undefined || report.version === 0) {
      respond(
        fail("NOT_READY", "the DC does not know yet which resources serve", "try again soon"),
      );
      return;
    }
    const status = ports.report(plan);
    // An election decides what should serve, but does not make it affected by the edit.
    const finish = (expected: Plan = plan): void => {
      const unedited = { status, plan: { ...expected, summary: plan.summary } };
      then({ ...report, watch: newWatch(old, next, unedited, report.changes) });
    };
    const primitives = electing({ status, plan });
    const otherwise = (now: ClusterStatus) => afterElections(now, primitives);
    if (primitives.length === 0) finish();
    else requests.whatIf({ explain: true, ...resumed, otherwise }, respond, finish);
  });
}
