import { plainValue } from "../../model/definition/plain-value.ts";
import type { PrimitiveDefinition } from "../../model/definition/policy-definition.ts";
import { optionsOf, resolvedResources } from "../../model/definition/resolved-resources.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";

/** Agents and units whose names show that they store data. Two copies would corrupt it, or diverge. */
const STORES_DATA =
  /^(Filesystem|LVM|drbd|ZFS|Raid1|mdraid|iSCSI|nfs-?server|nfs-kernel|VirtualDomain|Xen|postgres|pgsql|mysql|mariadb|galera|redis|valkey|mongo|oracle|db2|SAP|rabbitmq)(?!t$|.*(exporter|router|proxy|sentinel))/i;

/** File systems that several nodes may mount at once. */
const SHAREABLE = /^(nfs4?|cifs|smb3|gfs2|ocfs2|glusterfs|ceph|lustre|tmpfs)$/;

function storesData(primitive: PrimitiveDefinition, { templates }: SafetyFacts): boolean {
  const template = templates.find(({ id }) => id === primitive.template);
  const fstype = plainValue([...primitive.params, ...(template?.params ?? [])], "fstype");
  return (
    STORES_DATA.test((primitive.agent ?? template?.agent)?.type ?? "") &&
    !SHAREABLE.test(fstype ?? "")
  );
}

/** The advice that offers `harmless-twice`; empty if any of the resources is known to be unfit. */
export function harmlessAdvice(
  primitives: readonly PrimitiveDefinition[],
  facts: SafetyFacts,
): string {
  const isReplicated = ({ id }: PrimitiveDefinition) =>
    resolvedResources(facts).get(id)?.isPromotable;
  if (primitives.some((each) => isReplicated(each) || storesData(each, facts))) return "";
  return "only if a resource stores no data and may run twice, mark it with meta: { harmless-twice: true }";
}

export function withHarmlessAdvice(
  hint: string,
  primitives: readonly PrimitiveDefinition[],
  facts: SafetyFacts,
): string {
  const advice = harmlessAdvice(primitives, facts);
  return advice === "" ? hint : `${hint}; ${advice}`;
}

/** Warns of resources that store data, and have or inherit the mark. */
export function harmlessFindings(
  exclusive: readonly PrimitiveDefinition[],
  facts: SafetyFacts,
): SafetyFinding[] {
  return exclusive
    .filter((each) => storesData(each, facts) && optionsOf(facts, each.id).value("harmless-twice"))
    .map(({ id }) => ({
      severity: "warning",
      code: "NOT_HARMLESS_TWICE",
      span: facts.spanOf(id),
      message: `${id} stores data, but is marked harmless-twice: without fencing, a short interruption can start it on a second node and destroy the data`,
      hint: `write meta: { harmless-twice: false } for ${id}, and use fencing`,
    }));
}
