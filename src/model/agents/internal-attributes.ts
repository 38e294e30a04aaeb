import { checkFaultName } from "../cluster/check-fault.ts";
import { addressConflictName } from "../network/announcement.ts";
import { interfaceFaultName } from "../network/interface-fault.ts";
import { strayAddressName } from "../network/stray-address.ts";
import { isReportAttribute } from "./agent-report.ts";

/** `retry-web` holds the number of retry rounds of `web` and the time of the last, on the node of that retry. */
export const RETRY_PREFIX = "retry-";
export const RETRY_VALUE = /^(\d{1,4}) (\d{1,15})$/;

const PREFIXES = [
  ...[addressConflictName, interfaceFaultName, strayAddressName, checkFaultName].map((of) =>
    of(""),
  ),
  ...["fail-count-", "last-failure-", "paceline-choice-", "paceline-chosen-", "paceline-unready-"],
];

/** Whether a node attribute is paceline's own bookkeeping, and not meant for rules. */
export function isInternalAttribute(name: string, value: string): boolean {
  if (name.startsWith("#")) return !/^#(health|site)/.test(name);
  if (name.startsWith(RETRY_PREFIX)) return RETRY_VALUE.test(value);
  return isReportAttribute(name) || PREFIXES.some((prefix) => name.startsWith(prefix));
}
