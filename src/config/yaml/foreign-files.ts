/** A recognized configuration file of another cluster manager. */
export interface ForeignFile {
  /** The `paceline import` that reads it. */
  readonly importer: string;
  readonly name: string;
  readonly hint: string;
}

const KINDS: readonly (readonly [importer: string, pattern: RegExp, name: string])[] = [
  [
    "keepalived node1=FILE node2=FILE",
    /^[ \t]*(vrrp_instance|vrrp_sync_group|vrrp_script|virtual_server|global_defs)\b/m,
    "a keepalived.conf",
  ],
  ["cib FILE", /<cib[\s>]/, "a Pacemaker CIB"],
  ["corosync FILE --cib cib.xml", /^[ \t]*totem[ \t]*\{/m, "a corosync.conf"],
  [
    "crm FILE",
    /^[ \t]*primitive[ \t]+\S+[ \t]+[\w:@./-]+([ \t]+(\\|(params|meta|op|operations|utilization)[ \t].*))?$/m,
    "the output of `crm configure show`",
  ],
  [
    "pcs FILE",
    /^(Cluster Name|Corosync Nodes):|^\s*\{\s*"(primitives|location|nvsets|target_node)":/m,
    "the output of `pcs config`",
  ],
  [
    "haresources FILE",
    /^\w[\w.-]*[ \t]+(.*[ \t])?\w+::\S|^[a-z][\w.-]*[ \t]+\d+(\.\d+){3}(\/\S*)?[ \t]+[a-z]/m,
    "a haresources file",
  ],
];

/**
 * A text with one of these sections is a definition, regardless of its errors, commands and
 * comments.
 */
const OWN_SECTION =
  /^["']?(cluster|nodes|messaging|quorum|properties|resources|constraints)["']?[ \t]*:/m;

/** Detects a definition that was passed to an importer by mistake. */
export function isOwnDefinition(text: string): boolean {
  return /^["']?cluster["']?[ \t]*:/m.test(text) && /^["']?nodes["']?[ \t]*:/m.test(text);
}

/** Identifies another cluster manager's file. Call this only after the text has failed to load. */
export function foreignFile(text: string): ForeignFile | undefined {
  if (OWN_SECTION.test(text)) return undefined;
  const found = KINDS.find(([, pattern]) => pattern.test(text));
  if (found === undefined) return undefined;
  const [importer, , name] = found;
  return {
    importer: importer.split(" ")[0]!,
    name,
    hint: `paceline import ${importer} > cluster.yaml`,
  };
}
