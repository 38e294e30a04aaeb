import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { PCS_COMMANDS } from "../../config/yaml/foreign-files.ts";
import { SourceText } from "../../config/yaml/source-text.ts";
import { readXml } from "../../core/xml/xml-reader.ts";
import type { ForeignCib } from "../../interop/cib/cib-builder.ts";
import { readCibElement } from "../../interop/cib/cib-reader.ts";
import { CibSource } from "../../interop/cib/cib-source.ts";
import { readCrmConfigure } from "../../interop/crm/crm-configure.ts";
import { readHaCf } from "../../interop/heartbeat/ha-cf.ts";
import { readHaresources } from "../../interop/heartbeat/haresources.ts";
import { readPcsConfig } from "../../interop/pcs/pcs-config.ts";
import { readPcsJson } from "../../interop/pcs/pcs-json.ts";
import { readPcsCommands } from "../../interop/pcs/script/pcs-commands.ts";
import { readRgmanager } from "../../interop/rgmanager/rgmanager-cluster.ts";
import { withoutMarkup } from "../../interop/script/guide-markup.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { readForeignText, readingFile, refuseOtherKind } from "../simulate/cib-text.ts";
import { reportNotices } from "./import-losses.ts";
import { type ForeignCluster, type ImportOptions, writeImported } from "./imported-cluster.ts";

/** `paceline import crm FILE`: from the text of `crm configure show`, or from commands of crmsh. */
export function importCrmCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "crm");
  return importText(
    context,
    file,
    text,
    { ...readingFile(file, () => readCrmConfigure(text)), origin: "crmsh" },
    options,
  );
}

/** `paceline import pcs FILE`: from pcs commands, the text of `pcs config`, or the JSON of its parts. */
export function importPcsCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  if (PCS_COMMANDS.test(text) && !/^Corosync Nodes:/m.test(text)) {
    const plain = withoutMarkup(text);
    return importText(
      context,
      file,
      plain,
      { ...readingFile(file, () => readPcsCommands(plain)), origin: "pcs commands" },
      options,
    );
  }
  refuseOtherKind(file, text, "pcs");
  if (text.trimStart().startsWith("{")) {
    const found = readingFile(file, () => readPcsJson(text));
    if (found === undefined) throw new CliError("PCS_JSON", `${file} is not complete JSON`);
    return importText(context, file, text, { ...found, origin: "pcs" }, options);
  }
  return importText(
    context,
    file,
    text,
    { ...readingFile(file, () => readPcsConfig(text)), origin: "pcs" },
    options,
  );
}

/** `paceline import rgmanager FILE`: from the cluster.conf of cman and rgmanager. */
export function importRgmanagerCommand(
  context: CliContext,
  file: string,
  options: ImportOptions,
): ExitCode {
  const text = readForeignText(file, context.err);
  refuseOtherKind(file, text, "rgmanager");
  const { root, error } = readXml(text);
  if (root?.name !== "cluster") {
    const { line } = new SourceText(text).positionAt(error?.offset ?? 0);
    throw new CliError(
      "CLUSTER_CONF",
      `${file}:${line}: ${error?.message ?? "expected <cluster>"}`,
    );
  }
  return importText(
    context,
    file,
    text,
    { ...readingFile(file, () => readRgmanager(text, root)), origin: "rgmanager" },
    options,
  );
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
  const found = readingFile(file, () => readHaresources(text, cluster));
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
  const losses = [...found.losses, ...reportNotices(context, file, diagnostics)];
  if (definition === undefined || definition.resources.length + definition.nodes.length === 0) {
    throw new CliError(
      "NOTHING_TO_IMPORT",
      `${file} has neither nodes nor resources`,
      found.notes[0],
    );
  }
  return writeImported(
    context,
    { ...more, ...found, definition, file, losses, mayBePart: true },
    options,
  );
}
