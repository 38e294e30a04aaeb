import { CLUSTER_OPTIONS } from "../../config/values/cluster-options.ts";
import { isOption } from "../../config/values/option-table.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import type { ApplyOptions } from "../config/config-command.ts";
import { editDefinition, openDraft } from "./apply-draft.ts";
import { setPairs } from "./definition-draft.ts";
import { readPairs } from "./resource-words.ts";

/** `paceline property set NAME=VALUE…`. */
export async function setProperties(
  context: CliContext,
  args: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  const pairs = readPairs(args);
  const names = Object.keys(pairs);
  // The loader checks the other names.
  checkNames(names.filter((name) => pairs[name] === ""));
  return await editDefinition(context, options, `property set ${names.join(" ")}`, ({ values }) =>
    setPairs(values, "properties", pairs, CLUSTER_OPTIONS),
  );
}

/** `paceline property list [NAME…]`. */
export async function listProperties(
  context: CliContext,
  given: readonly string[],
): Promise<ExitCode> {
  checkNames(given);
  const [{ original }] = await openDraft(context);
  const sets = original.policy.properties;
  const names = given.length > 0 ? given : sets.flatMap(({ values }) => [...values.keys()]);
  return printPairs(
    context,
    names.map((name) => [name, plainValue(sets, CLUSTER_OPTIONS.formerNames?.[name] ?? name)]),
  );
}

function checkNames(names: readonly string[]): void {
  const name = names.find((each) => !isOption(CLUSTER_OPTIONS, each));
  if (name === undefined) return;
  throw usageError(
    `${name} is not a cluster option`,
    didYouMean(name, Object.keys(CLUSTER_OPTIONS.kinds)),
  );
}

export function printPairs(
  context: CliContext,
  pairs: readonly (readonly [string, string | undefined])[],
): ExitCode {
  const set = new Map(pairs.filter(([, value]) => value !== undefined));
  if (context.json) printJson(context, Object.fromEntries(set));
  else for (const [name, value] of set) context.out(`${plain(`${name}=${value}`)}\n`);
  return EXIT.ok;
}
