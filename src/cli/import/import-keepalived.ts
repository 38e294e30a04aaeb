import { readdirSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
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
import { readForeignText, refuseOtherKind } from "../simulate/cib-text.ts";
import { withHeader, writeChecked } from "./import-output.ts";
import { givenAddresses } from "./imported-cluster.ts";

export interface ImportKeepalivedOptions {
  readonly cluster?: string;
  readonly node?: readonly string[];
  readonly address?: readonly string[];
  readonly output?: string;
}

const FILE_BYTES_MAX = 4 * 1024 * 1024;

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
  const found: Found = { remarks: new KeepalivedRemarks(), guesses: new Set() };
  const hosts = given.flatMap(({ name, file }, at) => {
    const source = readSource(file, hostDirectory(file), context.err);
    refuseOtherKind(file, source.text, "keepalived");
    const named = readFor(source, name ?? "", context).hosts;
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
    ...[...found.guesses, ...found.remarks.texts].map((each) => `- ${each}`),
    ...cluster.remarks,
  ]);
  return writeChecked(context, text, options);
}

function namedFile(text: string): { readonly name?: string; readonly file: string } {
  const named = /^([\w.-]+)=(.+)$/.exec(text);
  return named === null ? { file: text } : { name: named[1]!, file: named[2]! };
}

/** Remarks collected from all files. */
interface Found {
  readonly remarks: KeepalivedRemarks;
  readonly guesses: Set<string>;
}

function hostOf(
  source: KeepalivedSource,
  name: string,
  context: CliContext,
  { remarks, guesses }: Found,
): KeepalivedHost {
  const text = readFor(source, name, context);
  const [problem] = text.errors;
  if (problem !== undefined) throw new CliError("KEEPALIVED_CONF", problem);
  for (const each of text.remarks) guesses.add(each);
  return readHost(name, text.blocks, remarks);
}

/** `host` selects the conditional lines that apply. */
function readFor(source: KeepalivedSource, host: string, context: CliContext): KeepalivedText {
  const place = { host, environment: context.env };
  return readKeepalived(source, place, (pattern, from) => readIncluded(pattern, from, context.err));
}

const HOME = "/etc/keepalived";

/**
 * The file's directory on its original host. A copy outside /etc is assumed to come from
 * /etc/keepalived.
 */
function hostDirectory(file: string): string {
  const directory = dirname(resolve(file));
  return directory.startsWith("/etc/") ? directory : HOME;
}

function readSource(file: string, directory: string, err: CliContext["err"]): KeepalivedSource {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size > FILE_BYTES_MAX) {
    throw new CliError("FILE_TOO_LARGE", `${file} is too large for a keepalived.conf`);
  }
  return { file, text: readForeignText(file, err), directory };
}

/**
 * Resolves an include relative to the including file. The last component may contain `*` and `?` as
 * in glob(7). An absolute path is looked up next to the copied file first, then on this host.
 */
function readIncluded(
  pattern: string,
  from: KeepalivedSource,
  err: CliContext["err"],
): readonly KeepalivedSource[] {
  const onHost = resolve(from.directory, pattern);
  const beside = resolve(dirname(from.file), relative(from.directory, onHost));
  const places = isAbsolute(pattern) ? [beside, onHost] : [beside];
  const found = places.map(filesOf).find((files) => files.length > 0) ?? [];
  return found.map((file) => readSource(file, dirname(onHost), err));
}

function filesOf(path: string): readonly string[] {
  const wanted = basename(path);
  const directory = dirname(path);
  if (!/[*?]/.test(wanted)) {
    return statSync(path, { throwIfNoEntry: false })?.isFile() ? [path] : [];
  }
  const escaped = wanted.replace(/[.+^${}()|[\]\\]/g, "\\$&");
  const matches = new RegExp(`^${escaped.replaceAll("*", ".*").replaceAll("?", ".")}$`);
  if (statSync(directory, { throwIfNoEntry: false }) === undefined) return [];
  return readdirSync(directory)
    .filter((name) => matches.test(name) && !name.startsWith("."))
    .sort()
    .map((name) => join(directory, name));
}
