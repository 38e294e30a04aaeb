import { listOf, mapOf } from "../../config/edit/plain-edits.ts";
import { CLUSTER_OPTIONS } from "../../config/values/cluster-options.ts";
import { flowText, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import { setMembers, writtenConstraints } from "../../interop/pcs/interpreter/constraint-edits.ts";
import { writtenDevice } from "../../interop/pcs/interpreter/device-edits.ts";
import { topologyIn } from "../../interop/pcs/interpreter/level-edits.ts";
import { checkPropertyNames, nodesWith } from "../../interop/pcs/interpreter/option-edits.ts";
import {
  devicesOf,
  withMembers,
  writtenResource,
} from "../../interop/pcs/interpreter/written-resources.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { openDraft } from "./apply-draft.ts";
import type { BatchOptions } from "./batch-file.ts";
import type { DefinitionDraft } from "./definition-draft.ts";

/** `paceline property list [NAME…]`. */
export async function listProperties(
  context: CliContext,
  given: readonly string[],
  options: BatchOptions,
): Promise<ExitCode> {
  checkPropertyNames(given);
  const { original } = await openDraft(context, options);
  const sets = original.policy.properties;
  const names = given.length > 0 ? given : sets.flatMap(({ values }) => [...values.keys()]);
  return printPairs(
    context,
    names.map((name) => [name, plainValue(sets, CLUSTER_OPTIONS.formerNames?.[name] ?? name)]),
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

/** `paceline constraint list`, and `ref RESOURCE…` for those that name a resource. */
export async function listConstraints(
  context: CliContext,
  ids: readonly string[],
  options: BatchOptions,
  only?: string,
): Promise<ExitCode> {
  const draft = await openDraft(context, options);
  const written = writtenConstraints(draft, only).filter(({ entry }) => {
    const names = [
      ...["resource", "with", "first", "then"].flatMap((key) => listOf(entry[key])),
      ...setMembers(entry),
    ];
    return ids.length === 0 || names.some((name) => ids.includes(String(name).split(":")[0]!));
  });
  const rows = written.map(({ id, kind, entry: { id: _id, ...rest } }) =>
    [id, kind, flowText(rest)].map(plain),
  );
  if (context.json) printJson(context, written);
  else context.out(`${columns(rows).join("\n") || "there are no constraints"}\n`);
  return EXIT.ok;
}

type Select = (draft: DefinitionDraft, names: readonly string[]) => PlainMap;

function chosen(all: PlainMap, names: readonly string[], find: (name: string) => Plain): PlainMap {
  return names.length === 0 ? all : Object.fromEntries(names.map((name) => [name, find(name)]));
}

/** The value of `key` in each entry that has one. */
function column(entries: PlainMap, key: string): PlainMap {
  return Object.fromEntries(
    Object.entries(entries)
      .map(([name, entry]) => [name, mapOf(entry)[key]])
      .filter(([, value]) => value !== undefined),
  );
}

const resources: Select = (draft, names) => {
  const ids = names.flatMap((id) => [id, ...withMembers(draft.values, id)]);
  return chosen(mapOf(draft.values["resources"]), ids, (id) => writtenResource(draft, id));
};

function defaults(key: string): Select {
  return ({ values }) => {
    const block = mapOf(values["defaults"])[key];
    return Array.isArray(block) ? { sets: block } : mapOf(block);
  };
}

function ofNodes(key: string): Select {
  return ({ values }, names) =>
    column(
      chosen(mapOf(values["nodes"]), names.slice(0, 1), (name) => nodesWith(values, name)[name]!),
      key,
    );
}

const PARTS = {
  resources,
  groups: (draft) => column(resources(draft, []), "group"),
  "resource defaults": defaults("resource"),
  "operation defaults": defaults("operation"),
  "utilization values": (draft, names) => column(resources(draft, names), "utilization"),
  "node capacities": ofNodes("utilization"),
  "node attributes": ofNodes("attributes"),
  "fence devices": ({ values }, names) =>
    chosen(devicesOf(values), names, (id) => writtenDevice(values, id)),
  "fencing levels": ({ values }) => topologyIn(values),
} satisfies Record<string, Select>;

export type DefinitionPart = keyof typeof PARTS;

/** Prints a part of the definition as YAML, one entry on each line. */
export async function listPart(
  context: CliContext,
  part: DefinitionPart,
  names: readonly string[],
  options: BatchOptions,
): Promise<ExitCode> {
  const entries = PARTS[part](await openDraft(context, options), names);
  const lines = Object.entries(entries).map(([name, entry]) =>
    plain(`${flowText(name)}: ${flowText(entry)}`),
  );
  if (context.json) printJson(context, entries);
  else context.out(`${lines.join("\n") || `there are no ${part}`}\n`);
  return EXIT.ok;
}
