import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ForeignCib } from "../../interop/cib/cib-builder.ts";
import { readCibElement } from "../../interop/cib/cib-reader.ts";
import { CibSource } from "../../interop/cib/cib-source.ts";
import { readCrmConfigure } from "../../interop/crm/crm-configure.ts";
import { readHaCf } from "../../interop/heartbeat/ha-cf.ts";
import { readHaresources } from "../../interop/heartbeat/haresources.ts";
import { readPcsConfig } from "../../interop/pcs/pcs-config.ts";
import { readPcsJson } from "../../interop/pcs/pcs-json.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { reportDiagnostics } from "../simulate/cib-diagnostics.ts";
import { readForeignText, refuseOtherKind } from "../simulate/cib-text.ts";
import { type ForeignCluster, type ImportOptions, writeImported } from "./imported-cluster.ts";

/** `paceline import crm FILE`: from the text of `crm configure show`. */
export function importCrmCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "crm");
  return importText(context, file, text, { ...readCrmConfigure(text), origin: "crmsh" }, options);
}

/** `paceline import pcs FILE`: from the text of `pcs config`, or the JSON of its parts. */
export function importPcsCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "pcs");
  if (text.trimStart().startsWith("{")) {
    const found = readPcsJson(text);
    if (found === undefined) throw new CliError("PCS_JSON", `${file} is not complete JSON`);
    return importText(context, file, text, { ...found, origin: "pcs" }, options);
  }
  return importText(context, file, text, { ...readPcsConfig(text), origin: "pcs" }, options);
}

export interface ImportHaresourcesOptions extends ImportOptions {
  readonly haCf?: string;
}

/**
 * `paceline import haresources FILE`: converts Heartbeat 1, using the ha.cf in the same directory.
 */
export function importHaresourcesCommand(
  context: CliContext,
  file: string,
  options: ImportHaresourcesOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "haresources");
  const beside = readdirSync(dirname(file)).includes("ha.cf");
  const path = options.haCf ?? (beside ? join(dirname(file), "ha.cf") : undefined);
  const cluster = path === undefined ? undefined : readHaCf(readForeignText(path, context.err));
  const found = readHaresources(text, cluster);
  const missing = "the other nodes are in ha.cf: put it beside the file, or name it with --ha-cf";
  const more = cluster?.notes.map((note) => `ha.cf, ${note}`) ?? [missing];
  const whole = { ...found, notes: [...found.notes, ...more], isHeartbeat: true };
  return importText(context, file, text, { ...whole, origin: "Heartbeat" }, options);
}

function importText(
  context: CliContext,
  file: string,
  text: string,
  { cib, ...found }: ForeignCib & Omit<ForeignCluster, "definition" | "file">,
  options: ImportOptions,
): ExitCode {
  const { definition, diagnostics, ...more } = readCibElement(new CibSource(text), cib);
  reportDiagnostics(context, file, diagnostics);
  if (definition === undefined || definition.resources.length + definition.nodes.length === 0) {
    throw new CliError("NOTHING_TO_IMPORT", `${file} has neither nodes nor resources`);
  }
  return writeImported(context, { ...more, ...found, definition, file, mayBePart: true }, options);
}
