/* Reads `parameters`, the PostgreSQL settings that apply on all nodes. */
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";
import type { YamlValue } from "../yaml/yaml-tree.ts";
import { type Objection, PARAMETERS_EXAMPLE, readServerParameters } from "./server-parameters.ts";

/** The names that the parser of postgresql.conf accepts (guc-file.l). Extensions use a prefix. */
const NAME = /^[a-z_]\w*(\.[a-z_]\w*)?$/i;
const SAFE_COMMITS = /^(on|remote_apply)$/i;

const always = (value: string): string => `leave it out: it is always ${value}`;
const INCLUDE = "write the settings themselves, or include the file in postgresql.conf";

/** The settings that the agent owns, each with the hint for a user who sets it. */
export const OWNED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ["hot_standby", always("on")],
  ["wal_log_hints", always("on")],
  ["full_page_writes", always("on")],
  ["fsync", always("on")],
  ["restart_after_crash", always("off")],
  ["recovery_target_timeline", always("latest")],
  ["recovery_min_apply_delay", always("0")],
  ["wal_retrieve_retry_interval", "leave it out"],
  ["wal_receiver_timeout", "leave it out"],
  ["synchronous_standby_names", "use `durability` and `never-confirm`"],
  ["primary_conninfo", "leave it out; for TLS, use `replication-tls`"],
  ["primary_slot_name", "leave it out: each replica gets a slot"],
  ["restore_command", "use `restore-command`, beside `parameters`"],
  ["max_slot_wal_keep_size", "use `max-retained-wal`"],
  ["data_directory", "use `data-directory`, beside `parameters`"],
  ["config_file", "use `config-file`, beside `parameters`"],
  ["hba_file", "use `hba` for the rules, or set hba_file in postgresql.conf"],
]);

export function readParameters(context: LoadContext, value: YamlValue, what: string): string {
  const normalize = (name: string): string => name.toLowerCase();
  const rules = { list: "a, b", normalize, objectionToName, objectionToText };
  return readServerParameters(rules, context, value, what);
}

function objectionToName(written: string, isRepeated: boolean): Objection | undefined {
  const name = written.toLowerCase();
  if (!NAME.test(name)) {
    const meant = written.replaceAll("-", "_");
    const hint = NAME.test(meant)
      ? `write ${meant}`
      : `write NAME: VALUE, as in ${PARAMETERS_EXAMPLE}`;
    return [`${quote(written)} is not the name of a PostgreSQL setting`, hint];
  }
  if (isRepeated) return [`${written} is set twice`, "remove one: PostgreSQL ignores the case"];
  if (/^include(_dir|_if_exists)?$/.test(name)) return [`${written} is not a setting`, INCLUDE];
  const instead = OWNED_SETTINGS.get(name);
  if (instead !== undefined) return [`paceline manages ${written}`, instead];
  if (!name.startsWith("recovery_target")) return undefined;
  return [`${written} would stop the replay on every replica`, "set it only in a restored copy"];
}

function objectionToText(name: string, text: string): Objection | undefined {
  if (name.toLowerCase() !== "synchronous_commit" || SAFE_COMMITS.test(text)) return undefined;
  return [
    `${name} must be on or remote_apply, not ${quote(text)}`,
    "for commits that wait for no replica, use `durability: async`",
  ];
}
