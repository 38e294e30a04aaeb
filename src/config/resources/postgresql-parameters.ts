/* Reads `parameters`, the PostgreSQL settings that apply on all nodes. */
import type { LoadContext } from "../values/load-context.ts";
import { describeValue, quote, readMap } from "../values/value-readers.ts";
import type { YamlEntry, YamlValue } from "../yaml/yaml-tree.ts";

type Objection = readonly [message: string, hint: string];

const EXAMPLE = "parameters: { max_connections: 200 }";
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

/** Returns the settings as a JSON object of strings. Values stay as they were written. */
export function readParameters(context: LoadContext, value: YamlValue, what: string): string {
  const entries = readMap(context, value, what, EXAMPLE)?.entries ?? [];
  const seen = new Set<string>();
  const pairs = entries.flatMap((entry) => {
    const name = entry.key.toLowerCase();
    const toName = objectionToName(entry.key, seen.has(name));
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

function objectionToName(written: string, isRepeated: boolean): Objection | undefined {
  const name = written.toLowerCase();
  if (!NAME.test(name)) {
    const meant = written.replaceAll("-", "_");
    const hint = NAME.test(meant) ? `write ${meant}` : `write NAME: VALUE, as in ${EXAMPLE}`;
    return [`${quote(written)} is not the name of a PostgreSQL setting`, hint];
  }
  if (isRepeated) return [`${written} is set twice`, "remove one: PostgreSQL ignores the case"];
  if (/^include(_dir|_if_exists)?$/.test(name)) return [`${written} is not a setting`, INCLUDE];
  const instead = OWNED_SETTINGS.get(name);
  if (instead !== undefined) return [`paceline manages ${written}`, instead];
  if (!name.startsWith("recovery_target")) return undefined;
  return [`${written} would stop the replay on every replica`, "set it only in a restored copy"];
}

function objectionToValue({ key, value }: YamlEntry): Objection | undefined {
  if (value.kind !== "scalar" || value.isNull) {
    const hint = value.kind === "list" ? `${key}: "a, b"` : `${key}: VALUE, or "" for an empty one`;
    return [`${key} must be one value, not ${describeValue(value)}`, `write ${hint}`];
  }
  if (/[\n\r\0]/.test(value.text)) {
    return [`${key} contains a line break or NUL`, "write it on one line, or fold it with >-"];
  }
  if (key.toLowerCase() !== "synchronous_commit" || SAFE_COMMITS.test(value.text)) return undefined;
  return [
    `${key} must be on or remote_apply, not ${quote(value.text)}`,
    "for commits that wait for no replica, use `durability: async`",
  ];
}
