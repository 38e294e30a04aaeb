/* Reads `parameters`, the options of MariaDB or MySQL that apply on all nodes. */
import type { LoadContext } from "../values/load-context.ts";
import { describeValue, quote, readMap } from "../values/value-readers.ts";
import type { YamlEntry, YamlValue } from "../yaml/yaml-tree.ts";

type Objection = readonly [message: string, hint: string];

const EXAMPLE = "parameters: { max_connections: 200 }";
/** The servers accept these prefixes before any option. */
const PREFIX = /^(loose_)?((skip|disable|enable|maximum)_)?/;

/** The options that the agent owns, each with the hint for a user who sets it. */
const OWNED: readonly (readonly [RegExp, string])[] = [
  [/^rpl_semi_sync_/, "use `durability`, `without-replica` and `never-confirm`"],
  [/^(sync_binlog|sync_relay_log|innodb_flush_log_at_trx_commit)$/, "leave it out: it is always 1"],
  [/^binlog_format$/, "leave it out: it is always ROW"],
  [/^((super|tx|transaction)_)?read_only$/, "leave it out: only the primary accepts writes"],
  [/^(binlog|replicate)_(do|ignore|wild|rewrite)_/, "leave it out: replicas get every commit"],
  [/^datadir$/, "use `data-directory`, beside `parameters`"],
  [/^defaults_/, "use `config-file`, beside `parameters`"],
  [/^user$/, "use `user`, beside `parameters`"],
  [/^log_(bin|bin_index|basename)$/, "set it in the option files, before the first start"],
  [/^(server_id|gtid_(mode|strict_mode|domain_id)|enforce_gtid_consistency)$/, "leave it out"],
  [
    /^(relay_log(_(index|purge|recovery|info_file))?|master_info_file|report_user)$/,
    "leave it out",
  ],
  [/^(init_(file|slave|rpl_role)|log_(slave|replica)_updates|networking)$/, "leave it out"],
  [/^(slave|replica)_(start|skip_errors|net_timeout)$/, "leave it out"],
];

/** Returns the options as a JSON object of strings. Values stay as they were written. */
export function readMysqlParameters(context: LoadContext, value: YamlValue, what: string): string {
  const entries = readMap(context, value, what, EXAMPLE)?.entries ?? [];
  const seen = new Set<string>();
  const pairs = entries.flatMap((entry) => {
    const name = entry.key.toLowerCase().replaceAll("-", "_");
    const toName = objectionToName(entry.key, name, seen.has(name));
    const objection = toName ?? objectionToValue(entry);
    seen.add(name);
    if (objection !== undefined) {
      const span = toName === undefined ? entry.value.span : entry.keySpan;
      context.report.mistake("BAD_PARAM", span, `${what}: ${objection[0]}`, objection[1]);
    }
    return entry.value.kind === "scalar" ? [[entry.key, entry.value.text]] : [];
  });
  return JSON.stringify(Object.fromEntries(pairs));
}

function objectionToName(
  written: string,
  name: string,
  isRepeated: boolean,
): Objection | undefined {
  if (!/^[a-z]\w*(\.\w+)?$/.test(name))
    return [
      `${quote(written)} is not the name of a server option`,
      `write NAME: VALUE, as in ${EXAMPLE}`,
    ];
  if (isRepeated)
    return [`${written} is set twice`, "remove one: hyphens and underscores are the same"];
  const owned = OWNED.find(([pattern]) => pattern.test(name.replace(PREFIX, "")));
  return owned && [`paceline manages ${written}`, owned[1]];
}

function objectionToValue({ key, value }: YamlEntry): Objection | undefined {
  if (value.kind !== "scalar" || value.isNull) {
    const hint = value.kind === "list" ? `${key}: "a,b"` : `${key}: ON, or "" for an empty value`;
    return [`${key} must be one value, not ${describeValue(value)}`, `write ${hint}`];
  }
  if (!/[\n\r\0]/.test(value.text)) return undefined;
  return [`${key} contains a line break or NUL`, "write it on one line, or fold it with >-"];
}
