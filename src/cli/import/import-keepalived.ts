import { clusterOf } from "../../interop/keepalived/keepalived-cluster.ts";
import { readHost } from "../../interop/keepalived/keepalived-host.ts";
import type { KeepalivedHost } from "../../interop/keepalived/keepalived-model.ts";
import { KeepalivedRemarks } from "../../interop/keepalived/keepalived-remarks.ts";
import {
  type KeepalivedSource,
  type KeepalivedText,
  readKeepalived,
} from "../../interop/keepalived/keepalived-text.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { refuseOtherKind } from "../simulate/cib-text.ts";
import { withHeader, writeChecked } from "./import-output.ts";
import { givenAddresses } from "./imported-cluster.ts";
import { KeepalivedFiles } from "./keepalived-includes.ts";

export interface ImportKeepalivedOptions {
  readonly cluster?: string;
  readonly node?: readonly string[];
  readonly address?: readonly string[];
  readonly output?: string;
  readonly strict?: boolean;
}

/**
 * `paceline import keepalived node1=FILE node2=FILE`: combines the hosts' files into one
 * definition.
 */
export function importKeepalivedCommand(
  context: CliContext,
  files: readonly string[],
  options: ImportKeepalivedOptions,
): ExitCode {
  const given = [...files, ...(options.node ?? [])].map(namedFile);
  if (given.length === 0) {
    throw usageError("no file was given", "paceline import keepalived node1=FILE node2=FILE");
  }
  const remarks: string[] = [];
  const found: Found = {
    remarks: new KeepalivedRemarks(),
    guesses: new Set(),
    files: new KeepalivedFiles(context.err),
  };
  const hosts = given.flatMap(({ name, file }, at) => {
    const source = found.files.read(file);
    refuseOtherKind(file, source.text, "keepalived");
    const named = readFor(source, name ?? "", context, new KeepalivedFiles(() => {})).hosts;
    if (
      name !== undefined &&
      named.length > 0 &&
      !given.some((each) => named.includes(each.name ?? ""))
    ) {
      remarks.push(
        `- ${file} has lines that apply only to ${named.join(" and ")}, and were left out for ${name}: import the file under those names`,
      );
    }
    const names = name === undefined ? named : [name];
    if (names.length > 0) return names.map((each) => hostOf(source, each, context, found));
    const own = `node${at + 1}`;
    remarks.push(`- replace ${own} with the host name of the host that has ${file}`);
    return [hostOf(source, own, context, found)];
  });
  const twice = hosts.find(({ name }, at) => hosts.findIndex((each) => each.name === name) !== at);
  if (twice !== undefined)
    throw usageError(`two files were given for ${twice.name}`, "NAME=FILE for each");
  if (hosts.every(({ instances, services }) => instances.length + services.length === 0)) {
    const [guess] = found.guesses;
    const message = `${given[0]?.file} has no vrrp_instance and no virtual_server that could be imported`;
    throw new CliError("NOTHING_TO_IMPORT", message, found.remarks.reason ?? guess);
  }
  const cluster = clusterOf(hosts, options.cluster, givenAddresses(options.address ?? []));
  const text = withHeader("keepalived", cluster.plain, [
    ...remarks,
    ...[...found.files.doubts, ...found.guesses, ...found.remarks.texts].map((each) => `- ${each}`),
    ...cluster.remarks,
  ]);
  return writeChecked(context, text, options, [
    ...found.files.doubts,
    ...found.remarks.losses,
    ...cluster.losses,
  ]);
}

function namedFile(text: string): { readonly name?: string; readonly file: string } {
  const named = /^([\w.-]+)=(.+)$/.exec(text);
  return named === null ? { file: text } : { name: named[1]!, file: named[2]! };
}

/** Remarks collected from all files. */
interface Found {
  readonly remarks: KeepalivedRemarks;
  readonly guesses: Set<string>;
  readonly files: KeepalivedFiles;
}

function hostOf(
  source: KeepalivedSource,
  name: string,
  context: CliContext,
  { remarks, guesses, files }: Found,
): KeepalivedHost {
  const text = readFor(source, name, context, files);
  const [problem] = text.errors;
  if (problem !== undefined) throw new CliError("KEEPALIVED_CONF", problem);
  for (const each of text.remarks) guesses.add(each);
  return readHost(name, text.blocks, remarks);
}

/** `host` selects the conditional lines that apply. */
function readFor(
  source: KeepalivedSource,
  host: string,
  context: CliContext,
  files: KeepalivedFiles,
): KeepalivedText {
  const place = { host, environment: context.env };
  return readKeepalived(source, place, (pattern, from) =>
    files.include(pattern, from, { host, file: source.file }),
  );
}
