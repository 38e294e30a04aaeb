import { troubleAttribute } from "../../model/definition/alert-selection.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The alerts that members fail to deliver. */
export function alertWarnings(facts: NodeFacts, status: CollectedStatus): StatusWarning[] {
  return facts.definition.alerts.flatMap(({ name }) =>
    status.memberNames().flatMap((node): StatusWarning[] => {
      const trouble = status.get(node)?.attributes[troubleAttribute(name)];
      if (trouble === undefined) return [];
      const message = `alert ${name} on ${node}: ${trouble}`;
      const hint = `the log of ${node} lists every lost message; repair the receiver, then on ${node}: paceline alert test ${name}`;
      return [{ code: "ALERT_NOT_DELIVERED", severity: "warn", message, hint, node }];
    }),
  );
}
