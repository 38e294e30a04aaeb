import type { ControlFailure } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { fail } from "../contracts/replies.ts";
import type { RenamePlan } from "./rename-plan.ts";

/** Refuses the renames that are safe only for a stopped resource. */
export function refuseWhileActive(
  { renamed, owned, after }: RenamePlan,
  rows: StatusReport["resources"],
): ControlFailure | undefined {
  const active = rows.filter(({ nodes, pending }) => nodes.length > 0 || pending);
  for (const [from, to] of renamed) {
    if (active.some(({ resource, managed, failed }) => resource === from && !managed && !failed)) {
      return fail(
        "STILL_ACTIVE",
        `renaming ${from} to ${to} needs a restart, but it is unmanaged or in maintenance: nothing was changed`,
        `end the maintenance first, or run: paceline resource manage ${from}`,
      );
    }
    if (!owned.some(({ resource, isRecord }) => resource === from && isRecord)) continue;
    // Until it has stopped, an instance would read and write the record of another database.
    const shared = active.find(
      ({ resource }) => [from, to].includes(resource) && after.get(resource)?.kind === "primitive",
    );
    if (
      shared !== undefined &&
      (shared.resource === from || owned.some((each) => each.resource === to))
    ) {
      return fail(
        "STILL_ACTIVE",
        `${shared.resource} is running and has a record, so its name cannot pass to another resource in the same change: nothing was changed`,
        "stop both first, or rename one at a time: paceline resource rename OLD NEW --wait",
      );
    }
  }
  return undefined;
}
