import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { warning } from "../../health/warning.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** The alerts that members fail to deliver. */
export function alertWarnings(facts: NodeFacts, status: CollectedStatus): StatusWarning[] {
  return facts.definition.alerts.flatMap(({ name }) =>
    status.memberNames().flatMap((node): StatusWarning[] => {
      const trouble = reportOf(status.get(node)?.attributes, RECORDS.alertTrouble.of(name));
      if (trouble === undefined) return [];
      return [warning("ALERT_NOT_DELIVERED", { alert: name, node, detail: trouble }, { node })];
    }),
  );
}
