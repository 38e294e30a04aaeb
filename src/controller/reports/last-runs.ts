import { describeResult } from "../../model/agents/exit-code.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { RunReport } from "../../model/reports/control.ts";

/** The latest agent results for these instances on each node, newest first. */
export function lastRuns(
  statuses: { memberNames(): string[]; get(node: string): LocalStatus | undefined },
  instances: readonly string[],
): RunReport[] {
  // An anonymous clone's instances are recorded without their numbers.
  const names = new Set(instances.flatMap((each) => [each, resourceIdOf(each)]));
  const found = statuses.memberNames().flatMap((node) =>
    (statuses.get(node)?.history ?? [])
      .filter(({ resource }) => names.has(resource))
      .flatMap(({ resource, runs = [] }) =>
        runs.map(({ status, at, ...run }) => ({
          ...{ resource, node, ...run, at: at * 1_000 },
          result: describeResult({ rc: run.rc, status }),
        })),
      ),
  );
  return found.sort((a, b) => b.at - a.at);
}
