/* The directories that the server writes to, which may each be on a volume of their own. */

import { dirname, resolve } from "node:path";
import { isFull } from "../../common/data-owner.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { configuredLog, type Options, pathsOf } from "../host/server-options.ts";

export interface Volumes {
  /** Commits fail or wait while one of these is full. */
  readonly vital: readonly string[];
  /** Large statements fail without these. So do the queries of the monitor on MariaDB, which reports that itself. */
  readonly temporary: readonly string[];
  /** The server continues without these. */
  readonly logs: readonly string[];
}

const TEMPORARY = ["tmpdir", "innodb_tmpdir", "innodb_temp_tablespaces_dir"];

export function noteVolumes(host: MysqlHost, options: Options): void {
  const { data } = host;
  const { binlog, binlogIndex } = pathsOf(host, options);
  const temporary = TEMPORARY.flatMap((name) => options[name]?.split(":") ?? []);
  const logs = [
    configuredLog(data, options),
    ...["slow_query_log", "general_log"].map(
      (name) => options[name] === "TRUE" && options[`${name}_file`],
    ),
  ];
  const unique = (paths: string[]): string[] => [
    ...new Set(paths.map((path) => resolve(data, path))),
  ];
  host.remember("volumes", {
    vital: unique([data, dirname(binlog), dirname(binlogIndex)]),
    temporary: unique(temporary),
    logs: unique(logs.flatMap((path) => (path ? dirname(path) : []))),
  } satisfies Volumes);
}

export function findFull(host: MysqlHost, kind: keyof Volumes): string | undefined {
  const volumes = host.recall<Partial<Volumes>>("volumes") ?? { vital: [host.data] };
  return volumes[kind]?.find(isFull);
}
