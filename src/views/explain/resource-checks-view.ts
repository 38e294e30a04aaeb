import type { ResourceCheck, UncheckedReason } from "../../model/agents/resource-check.ts";
import { type Paint, plain } from "../format/paint.ts";

const UNCHECKED: Readonly<Record<UncheckedReason, string>> = {
  offline: "the node is offline",
  "older-release": "a daemon runs an earlier release",
  "no-answer": "the node did not answer",
  "time-limit": "the check did not finish in time",
  "side-effects": "this agent's validate-all would change the service's files",
};

const NAMES_MAX = 8;

/** The problems that the nodes found. */
export function checkWarningLines(checks: readonly ResourceCheck[], paint: Paint): string[] {
  const rows = checks.flatMap((check) =>
    check.problems.map((problem) => ({ ...check, ...problem, resource: subjectOf(check) })),
  );
  return merged(rows).flatMap(([subject, { code, message, hint }]) => [
    `${paint("yellow", "warning:")} ${subject}: ${plain(message)} ${paint("dim", `[${code}]`)}`,
    `  ${paint("cyan", `→ ${plain(hint)}`)}`,
  ]);
}

/** The result of every check, including those that were left out. */
export function checkSummaryLines(checks: readonly ResourceCheck[]): string[] {
  if (checks.length === 0) return [];
  const rows = checks.map((check) => ({
    ...check,
    resource: subjectOf(check),
    message: resultOf(check),
  }));
  return [
    "checks on the nodes:",
    ...merged(rows).map(([subject, { message }]) => `  ${subject}: ${message}`),
  ];
}

function subjectOf({ kind, resource }: ResourceCheck): string {
  if (kind === undefined) return resource;
  return kind === "check" ? `check ${resource}` : `the check of ${resource}`;
}

function resultOf({ kind, unchecked, problems, validation }: ResourceCheck): string {
  if (unchecked !== undefined) return `unchecked, because ${UNCHECKED[unchecked]}`;
  if (problems.length > 0) return "see the warnings";
  if (kind !== undefined) return kind === "check" ? "passes" : "can be executed";
  return validation === "passed" ? "validate-all passed" : "installed";
}

/** Merges the nodes that say the same of a resource, then the resources of which the same nodes say the same. */
function merged<Row extends ResourceCheck & { readonly message: string }>(
  rows: readonly Row[],
): [subject: string, row: Row][] {
  const byResource = groups(rows, ({ resource, message }) => `${resource} ${message}`).map(
    (same) => ({
      row: same[0]!,
      nodes: same.map(({ node }) => node).join(", "),
    }),
  );
  return groups(byResource, ({ row, nodes }) => `${nodes} ${row.message}`).map((same) => {
    const names = same.slice(0, NAMES_MAX).map(({ row }) => row.resource);
    const more = same.length > NAMES_MAX ? ` and ${same.length - NAMES_MAX} more` : "";
    return [plain(`${names.join(", ")}${more} on ${same[0]!.nodes}`), same[0]!.row];
  });
}

function groups<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[][] {
  const byKey = new Map<string, Item[]>();
  for (const item of items) {
    const group = byKey.get(keyOf(item)) ?? [];
    group.push(item);
    byKey.set(keyOf(item), group);
  }
  return [...byKey.values()];
}
