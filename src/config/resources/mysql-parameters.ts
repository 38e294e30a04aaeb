/* Reads `parameters`, the options of MariaDB or MySQL that apply on all nodes. */
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";
import type { YamlValue } from "../yaml/yaml-tree.ts";
import { type Objection, PARAMETERS_EXAMPLE, readServerParameters } from "./server-parameters.ts";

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

export function readMysqlParameters(context: LoadContext, value: YamlValue, what: string): string {
  return readServerParameters({ list: "a,b", normalize, objectionToName }, context, value, what);
}

function normalize(name: string): string {
  return name.toLowerCase().replaceAll("-", "_");
}

function objectionToName(written: string, isRepeated: boolean): Objection | undefined {
  const name = normalize(written);
  if (!/^[a-z]\w*(\.\w+)?$/.test(name))
    return [
      `${quote(written)} is not the name of a server option`,
      `write NAME: VALUE, as in ${PARAMETERS_EXAMPLE}`,
    ];
  if (isRepeated)
    return [`${written} is set twice`, "remove one: hyphens and underscores are the same"];
  const owned = OWNED.find(([pattern]) => pattern.test(name.replace(PREFIX, "")));
  return owned && [`paceline manages ${written}`, owned[1]];
}
