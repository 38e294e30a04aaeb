/* The files and ports that a server uses, according to its options. */
import { resolve } from "node:path";
import type { Reason } from "../../../model/agents/reasons/reasons.ts";
import { canonical } from "../../common/canonical-path.ts";
import { databaseName } from "../../common/database-addresses.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { namesDirectory } from "../host/other-databases.ts";
import type { Claim, Neighbour } from "../host/other-resources.ts";
import { configuredLog, LOOPBACK, type Options, pathsOf } from "../host/server-options.ts";

const DEFAULT_COPY_PORT = "4444";

export function claimsOf(data: string, options: Options): Claim[] {
  const { socket, port, binlog, binlogIndex } = pathsOf({ data }, options);
  const hasX = options["mysqlx"] !== undefined && options["mysqlx"] !== "OFF";
  const files = {
    socket,
    log_bin: binlog,
    log_bin_index: binlogIndex,
    log_error: configuredLog(data, options),
    pid_file: options["pid_file"],
    slow_query_log_file: options["slow_query_log_file"],
    general_log_file: options["general_log_file"],
    mysqlx_socket: hasX && options["mysqlx_socket"],
  };
  const ports = {
    extra_port: options["extra_port"],
    admin_port: options["admin_address"] && options["admin_port"],
    mysqlx_port: hasX && options["mysqlx_port"],
  };
  const bound = options["bind_address"] ?? "";
  const addresses = bound.split(",").map((each) => each.trim());
  const isEverywhere =
    LOOPBACK.test(bound) || addresses.some((each) => ["", "*", "::", "0.0.0.0"].includes(each));
  return [
    { option: "port", value: port, ...(!isEverywhere && { addresses }) },
    ...Object.entries(ports).flatMap(([option, value]) =>
      value && value !== "0" ? { option, value } : [],
    ),
    ...Object.entries(files).flatMap(([option, path]) => {
      const value = path && canonical(resolve(data, path));
      return value && !/^\/(dev|proc)\/(?!shm\/)/.test(value) ? { option, value } : [];
    }),
  ];
}

export function copyPortClaims(host: MysqlHost): Claim[] {
  const value = host.parameter("copy_port") ?? DEFAULT_COPY_PORT;
  return host.dialect.name === "MariaDB" ? [{ option: "copy-port", value }] : [];
}

/** Returns the reason, the text and the remedy. */
export function describeConflict(
  host: MysqlHost,
  { option, value }: Claim,
  rival: Neighbour,
): [Reason, string, string] {
  const name = databaseName(host);
  // Only a resource that names its directory gives up a binary log. A restart of all its nodes at once would leave
  // none with the GTIDs.
  const [later, earlier] = namesDirectory(host) ? [name, rival.name] : [rival.name, name];
  const remedy = option.includes("-")
    ? `set another ${option} for ${name}`
    : option.startsWith("log_bin")
      ? `give ${later} a binary log of its own: paceline resource restart ${later} --rolling; then run FLUSH LOCAL BINARY LOGS on each server of ${earlier}`
      : `set another ${option} in the \`parameters\` of ${name}`;
  return ["FILE_OR_PORT_SHARED", `${option} ${value} also belongs to ${rival.name}`, remedy];
}
