import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import type { CliContext } from "./cli-context.ts";
import { CliError } from "./cli-error.ts";

/**
 * Reviews a planned demotion of the primaries among `leaving`. Unless it is `forced`, it is refused while a
 * successor would lack confirmed writes.
 */
export function reviewDemotion(
  context: CliContext,
  report: StatusReport,
  leaving: readonly ResourceReport[],
  mode: "checked" | "forced" = "checked",
): void {
  for (const {
    role,
    managed,
    clone,
    nodes: [node],
    replication,
  } of leaving) {
    if (role !== "Promoted" || !managed) continue;
    const hasReplica = report.resources.some(
      (row) => row.clone === clone && row.role === "Unpromoted",
    );
    if (replication?.isAhead && hasReplica) {
      const risk = `no replica of ${clone} is receiving the writes that ${node} confirms`;
      const hint = `repair replication first, see \`paceline status\`; or accept an outage until ${node} returns: paceline node standby ${node}`;
      if (mode === "checked") throw new CliError("NO_SUCCESSOR", `nothing was done: ${risk}`, hint);
      context.err(`warning: ${risk}; ${clone} may have no primary until that node returns\n`);
    }
    if (replication?.lostSlots)
      context.err(
        `warning: ${replication.lostSlots} of the logical replication slots of ${clone} stay on ${node}; their subscribers cannot continue on the new primary\n`,
      );
  }
}
