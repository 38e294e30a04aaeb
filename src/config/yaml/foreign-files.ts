/** A recognized configuration file of another cluster manager. */
export interface ForeignFile {
  /** The `paceline import` that reads it, or the option that takes it. */
  readonly importer: string;
  readonly name: string;
  readonly hint: string;
}

/** Matches a pcs command that changes a cluster. */
export const PCS_COMMANDS =
  /\bpcs[\s\\]+(-f[\s\\]+\S+[\s\\]+|--\S+ +){0,3}((resource|stonith) +(create|update|group add)|property +set|cluster +setup|constraint +(location|order|colocation) +(?!show|config|-)\S)/;

/** Matches such a command where it is typed: not in a comment, a quoted value or a sentence. */
const TYPED_COMMAND = new RegExp(
  `^[ \\t]*(([\\w[][^\\n"'=#$]{0,80}[#$]|[$>]) *)?(sudo +)?${PCS_COMMANDS.source}`,
  "m",
);

const COMMAND_LIST = ["pcs FILE", PCS_COMMANDS, "a list of pcs commands"] as const;

const KINDS: readonly (readonly [importer: string, pattern: RegExp, name: string])[] = [
  [
    "keepalived node1=FILE node2=FILE",
    /^[ \t]*(vrrp_instance|vrrp_sync_group|vrrp_script|virtual_server|global_defs)\b/m,
    "a keepalived.conf",
  ],
  ["cib FILE", /<cib[\s>]/, "a Pacemaker CIB"],
  [
    "rgmanager FILE",
    /<cluster\s[^<>]*\bconfig_version\b|<clusternodes[\s>]/,
    "a cluster.conf of rgmanager",
  ],
  ["ldirectord FILE", /^[ \t]*virtual6?[ \t]*=[ \t]*\S/m, "an ldirectord.cf"],
  ["corosync FILE --cib cib.xml", /^[ \t]*(totem|nodelist)\s*\{/m, "a corosync.conf"],
  [
    "crm FILE",
    /^[ \t]*((sudo )?crm configure |crm\(\S*\)configure# *)?primitive[ \t]+\S+[ \t]+[\w:@./-]+([ \t]+(\\|(params|meta|op|operations|utilization)[ \t].*|\w+=.*))?[ \t]*$|^node (\d+: |\$id=)|^property (\$id=|cib-bootstrap-options:)/m,
    "the output of `crm configure show`",
  ],
  [
    "pcs FILE",
    /^(Cluster Name|Corosync Nodes):|^[ \t]*Resource: \S+ \(class=|^\s*\{\s*"(primitives|location|nvsets|target_node)":/m,
    "the output of `pcs config`",
  ],
  COMMAND_LIST,
  [
    "haresources haresources --ha-cf FILE",
    /^[ \t]*(auto_failback|deadtime|initdead|udpport|logfacility|keepalive|[bmu]cast)[ \t]+\w/m,
    "the ha.cf of Heartbeat",
  ],
  [
    "haresources FILE",
    /^\w[\w.-]*[ \t]+(.*[ \t])?\w+::\S|^[a-z][\w.-]*[ \t]+\d+(\.\d+){3}(\/\S*)?([ \t]+[a-z]|[ \t]*$)/m,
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

/**
 * Identifies another cluster manager's file. Call this only after the text has failed to load.
 * A pcs guide may quote other files; it counts as one of those only for the `expected` importer.
 */
export function foreignFile(text: string, expected?: string): ForeignFile | undefined {
  if (OWN_SECTION.test(text)) return undefined;
  const found = KINDS.find(([, pattern]) => pattern.test(text));
  if (found === undefined) return undefined;
  const isGuide = (/^[ \t]*```/m.test(text) ? PCS_COMMANDS : TYPED_COMMAND).test(text);
  const [importer, , name] = isGuide && found[0].split(" ")[0] !== expected ? COMMAND_LIST : found;
  return {
    importer: importer.includes("--ha-cf") ? "ha-cf" : importer.split(" ")[0]!,
    name,
    hint: `paceline import ${importer} > cluster.yaml`,
  };
}
