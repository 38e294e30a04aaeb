import { RECORD_PREFIX } from "../model/agents/agent-record.ts";
import type { Cib, CibCommand } from "../model/cluster/cib.ts";
import { storedName } from "./carried-state.ts";

/** A cluster attribute per record that may be outdated. Its value is the id of the first such takeover. */
const OUTDATED_PREFIX = "#fencing-outdated-";

function withPrefix({ attributes = [] }: Cib, prefix: string): Map<string, string> {
  const found = attributes.filter(
    ({ node, name }) => node === undefined && name.startsWith(prefix),
  );
  return new Map(found.map(({ name, value }) => [name.slice(prefix.length), value]));
}

/** The agents' records by name. */
export function agentRecords(cib: Cib): ReadonlyMap<string, string> {
  return withPrefix(cib, RECORD_PREFIX);
}

/** The records that an absent node may have changed, each with the takeover that marked it. */
export function outdatedRecords(cib: Cib): ReadonlyMap<string, string> {
  return withPrefix(cib, OUTDATED_PREFIX);
}

export function markOutdated(cib: Cib, takeover: string): CibCommand[] {
  const marked = outdatedRecords(cib);
  return [...agentRecords(cib).keys()]
    .filter((name) => !marked.has(name))
    .map((name) => ({ kind: "set-attribute", name: OUTDATED_PREFIX + name, value: takeover }));
}

export function markCurrent(name: string): CibCommand {
  return { kind: "set-attribute", name: OUTDATED_PREFIX + name };
}

/** The attribute that marks a record's attribute as outdated. */
export function outdatedMarkOf(attribute: string): string {
  return attribute.replace(RECORD_PREFIX, OUTDATED_PREFIX);
}

/** A record's present name, which differs after a rename of its resource. */
export function presentRecordName(cib: Cib, name: string): string {
  return storedName(cib, RECORD_PREFIX + name).slice(RECORD_PREFIX.length);
}
