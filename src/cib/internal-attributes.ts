import { isReportAttribute } from "../model/agents/agent-report.ts";
import { checkFaultName } from "../model/cluster/check-fault.ts";
import { addressConflictName } from "../model/network/announcement.ts";
import { interfaceFaultName } from "../model/network/interface-fault.ts";
import { strayAddressName } from "../model/network/stray-address.ts";
import { hasTrait } from "./attribute-traits.ts";
import { reportsOf } from "./record-access.ts";
import { RECORDS } from "./records.ts";

const PREFIXES = [
  ...[addressConflictName, interfaceFaultName, strayAddressName, checkFaultName].map((of) =>
    of(""),
  ),
  ...["fail-count-", "last-failure-", "paceline-choice-", "paceline-chosen-", "paceline-unready-"],
];

/** Whether a node attribute is paceline's own bookkeeping, and not meant for rules. */
export function isInternalAttribute(name: string, value: string): boolean {
  if (!hasTrait("transient", name, "requested")) return !/^#(health|site)/.test(name);
  if (reportsOf({ [name]: value }, RECORDS.retry).length > 0) return true;
  return isReportAttribute(name) || PREFIXES.some((prefix) => name.startsWith(prefix));
}
