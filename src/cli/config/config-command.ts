import { statSync } from "node:fs";
import { keepAddressNames } from "../../config/address-names.ts";
import { withRecordedHosts } from "../../config/host-names.ts";
import { decodeDefinition, loadDefinition } from "../../config/load-definition.ts";
import { diffWithRenames } from "../../config/rename/rename-diff.ts";
import { expandedDefinition } from "../../config/write/expanded-definition.ts";
import { maskDefinition } from "../../config/yaml/definition-secrets.ts";
import { clockText } from "../../core/time-text.ts";
import { readBounded } from "../../io/storage/bounded-file.ts";
import { watchWords } from "../../model/cluster/change-watch.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { textDiff } from "../../views/format/text-diff.ts";
import { authorOf, type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { type CheckedSource, readDefinition } from "../common/definition-source.ts";
import { checkWithAgents } from "./agent-checks.ts";
import { type ApplyOptions, type ApplySteps, carryOut } from "./carry-out.ts";
import { countDiagnostics, showDiagnostics } from "./config-check.ts";
import { reviewEdit, reviewRollback, withoutKnownWarnings } from "./edit-review.ts";
import { checkFailovers } from "./failover-checks.ts";

/** `paceline config show [version]`: the text as written, comments and all. */
export async function showConfig(
  context: CliContext,
  version: string | undefined,
  { expanded = false }: { readonly expanded?: boolean },
): Promise<ExitCode> {
  const wanted = version === undefined ? {} : { version: readVersion(version) };
  const stored = await withClient(context, (client) =>
    client.request({ method: "config-show", ...wanted }),
  );
  const text = expanded ? expandedDefinition(stored.text) : stored.text;
  if (text === undefined) {
    const message = `version ${stored.version} cannot be expanded: it is not readable as YAML`;
    throw new CliError("INVALID_DEFINITION", message, "leave out --expanded");
  }
  const shown = { ...stored, text };
  if (context.json) printJson(context, shown);
  else context.out(shown.text.endsWith("\n") ? shown.text : `${shown.text}\n`);
  return EXIT.ok;
}

/** `paceline config history`. */
export async function configHistory(context: CliContext): Promise<ExitCode> {
  const history = await withClient(context, (client) =>
    client.request({ method: "config-history" }),
  );
  if (context.json) {
    printJson(context, history);
    return EXIT.ok;
  }
  const newestFirst = [...history].sort((a, b) => b.version - a.version);
  const rows = newestFirst.map((each, i) => [
    String(each.version),
    clockText(each.at, context.now()),
    plain(each.author),
    plain([each.comment ?? [], each.watch ? `(${watchWords(each.watch)})` : []].flat().join(" ")),
    i === 0 ? context.paint("green", "in force") : "",
  ]);
  for (const line of columns(rows)) context.out(`${line}\n`);
  if (history.length === 0) context.out("no definition has been applied yet\n");
  return EXIT.ok;
}

/** `paceline config diff [file]`: prints a summary of the differences, then a line diff. */
export async function diffConfig(context: CliContext, file: string | undefined): Promise<ExitCode> {
  const source = await withAddressNames(context, await readDefinition(file));
  const inForce = await withClient(context, (client) => client.request({ method: "config-show" }));
  const before = loadDefinition(inForce.text, { inForce: true });
  const words =
    source.definition === undefined ? [] : diffWithRenames(before.definition, source.definition);
  const lines = textDiff(inForce.text, source.text, maskDefinition);
  if (context.json) {
    printJson(context, { version: inForce.version, same: lines.length === 0, words, lines });
    return EXIT.ok;
  }
  if (lines.length === 0) {
    context.out(`${source.file} is the definition in force (version ${inForce.version})\n`);
    return EXIT.ok;
  }
  for (const word of words) context.out(`${plain(word)}\n`);
  if (words.length > 0) context.out("\n");
  context.out(`--- version ${inForce.version}, in force\n+++ ${source.file}\n`);
  for (const line of lines) context.out(`${paintDiff(context, line)}\n`);
  if (countDiagnostics(source).errors > 0) {
    context.err("this file has errors; to see them: paceline config check\n");
  }
  return EXIT.ok;
}

function paintDiff(context: CliContext, line: string): string {
  if (line.startsWith("+")) return context.paint("green", line);
  if (line.startsWith("-")) return context.paint("red", line);
  return line.startsWith("@") ? context.paint("cyan", line) : line;
}

/** `paceline config apply [file]` and `plan`. */
export async function applyConfig(
  context: CliContext,
  file: string | undefined,
  options: ApplyOptions,
): Promise<ExitCode> {
  return await applySource(context, await readDefinition(file), options);
}

/**
 * Validates locally, so that errors show their source lines, then asks the cluster to commit the
 * text.
 */
export async function applySource(
  context: CliContext,
  read: CheckedSource,
  options: ApplyOptions,
  steps: ApplySteps = {},
): Promise<ExitCode> {
  const checked = checkFailovers(
    await checkWithAgents(await knownInForce(context, read)),
    context.now(),
  );
  const { editedText, ends = [] } = steps;
  const source =
    editedText === undefined ? checked : await withoutKnownWarnings(context, checked, editedText);
  const { errors } = countDiagnostics(source);
  if (errors > 0) {
    if (!context.json) showDiagnostics(context, source);
    throw Object.assign(
      new CliError("INVALID_DEFINITION", `${source.file} has errors: nothing was changed`),
      context.json ? { details: source.diagnostics } : {},
    );
  }
  if (!context.json) showDiagnostics(context, source);
  const base = options.base === undefined ? {} : { baseVersion: options.base };
  const comment = options.comment === undefined ? {} : { comment: options.comment };
  const named = steps.mayRenameAddresses ? source : await withAddressNames(context, source);
  const review = await reviewEdit(context, named);
  const request = {
    method: "config-apply",
    text: named.text,
    author: authorOf(context),
    ...comment,
    ...base,
    ...(options.revertOnFailure === true && { revertOnFailure: true }),
    ...(ends.length > 0 && { withoutOverrides: ends.map(({ id }) => id) }),
  } as const;
  return await carryOut(context, options, { ...steps, review }, async (client, stage) => {
    refuseIfReplaced(source);
    return await client.request({ ...request, ...stage }, { timeoutMs: 60_000 });
  });
}

/**
 * A daemon that catches up rewrites its definition file. Applying text that was read earlier would
 * revert that change.
 */
function refuseIfReplaced({ file, text }: CheckedSource): void {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  const written = decodeDefinition(readBounded(file)).text ?? "";
  if (withRecordedHosts(written, [text]) === text) return;
  const message = `${file} changed while it was being checked: nothing was applied`;
  throw new CliError("VERSION_CONFLICT", message, `see: paceline config diff ${file}`);
}

/**
 * Accepts the text of the active definition even if it has errors that an earlier release allowed.
 */
async function knownInForce(context: CliContext, source: CheckedSource): Promise<CheckedSource> {
  if (source.definition !== undefined) return source;
  const kept = loadDefinition(source.text, { file: source.file, inForce: true });
  if (kept.definition === undefined) return source;
  // Without a daemon or an active definition, the text counts as new.
  const shown = await withClient(context, (client) =>
    client.request({ method: "config-show" }),
  ).catch(() => undefined);
  return shown?.text === source.text ? { ...source, ...kept, definition: kept.definition } : source;
}

/** Returns the text to commit; see `keepAddressNames`. */
async function withAddressNames(
  context: CliContext,
  source: CheckedSource,
): Promise<CheckedSource> {
  if (source.definition?.services === undefined) return source;
  const shown = await withClient(context, (client) =>
    client.request({ method: "config-show" }),
  ).catch(() => undefined);
  const text = shown === undefined ? source.text : keepAddressNames(source.text, shown.text);
  if (text === source.text) return source;
  if (!context.json)
    context.err(
      "the address of a service is declared under resources, so that it keeps its name and is not restarted\n",
    );
  return { ...source, text, definition: loadDefinition(text).definition };
}

/** `paceline config rollback VERSION`. */
export async function rollback(
  context: CliContext,
  version: string | undefined,
  options: ApplyOptions,
): Promise<ExitCode> {
  const request = {
    method: "config-rollback",
    version: readVersion(version ?? ""),
    author: authorOf(context),
  } as const;
  const review = await reviewRollback(context, request.version);
  return await carryOut(context, options, { review }, (client, stage) =>
    client.request({ ...request, ...stage }, { timeoutMs: 60_000 }),
  );
}

function readVersion(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw usageError(`${text} is not a version`, "paceline config history lists them");
}
