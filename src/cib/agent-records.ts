import type { Cib, CibCommand } from "../model/cluster/cib.ts";
import { storedName } from "./carried-state.ts";
import { CLUSTER, recordCommand, recordsOf } from "./record-access.ts";
import { RECORDS } from "./records.ts";

/** The start of the attribute names of the agents' records. */
export const RECORD_PREFIX = RECORDS.agent.prefix;

/** The agents' records by name. */
export function agentRecords(cib: Cib): ReadonlyMap<string, string> {
  return recordsOf(cib, RECORDS.agent, CLUSTER);
}

/** The records that an absent node may have changed, each with the takeover that marked it. */
export function outdatedRecords(cib: Cib): ReadonlyMap<string, string> {
  return recordsOf(cib, RECORDS.outdated, CLUSTER);
}

/** An empty value removes the record. */
export function setAgentRecord(name: string, value: string): CibCommand {
  return recordCommand(RECORDS.agent.of(name), CLUSTER, value === "" ? undefined : value);
}

export function markOutdated(cib: Cib, takeover: string): CibCommand[] {
  const marked = outdatedRecords(cib);
  return [...agentRecords(cib).keys()]
    .filter((name) => !marked.has(name))
    .map((name) => recordCommand(RECORDS.outdated.of(name), CLUSTER, takeover));
}

export function markCurrent(name: string): CibCommand {
  return recordCommand(RECORDS.outdated.of(name), CLUSTER, undefined);
}

/** The attribute that marks a record's attribute as outdated. */
export function outdatedMarkOf(attribute: string): string {
  return attribute.replace(RECORD_PREFIX, RECORDS.outdated.prefix);
}

/** A record's present name, which differs after a rename of its resource. */
export function presentRecordName(cib: Cib, name: string): string {
  return storedName(cib, RECORD_PREFIX + name).slice(RECORD_PREFIX.length);
}
