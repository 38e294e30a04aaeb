import { outdatedMarkOf, RECORD_PREFIX } from "../../cib/agent-records.ts";
import { isOverrideOf } from "../../cib/carried-state.ts";
import { findRenames } from "../../config/rename/find-renames.ts";
import { diffWithRenames } from "../../config/rename/rename-diff.ts";
import { compilePattern } from "../../core/posix-pattern.ts";
import type { CarryOver, Forward, NameChange } from "../../model/cluster/carry-over.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { newNames, type Rename } from "../../model/definition/rename.ts";
import { resourceTraits } from "../../model/succession/resource-traits.ts";
import { ownedAttributes } from "./attribute-owners.ts";
import type { RenameFacts } from "./rename-facts.ts";
import { unclearRenames } from "./unclear-renames.ts";

/** The effects of an edit on the state that is stored under the names of resources. */
export interface RenamePlan extends RenameFacts {
  /** Undefined if the edit renames nothing and changes no such state. */
  readonly carry: CarryOver | undefined;
  readonly changesState: boolean;
  /** All differences between the definitions, and what is carried over. */
  readonly differences: readonly string[];
  readonly warnings: readonly Diagnostic[];
}

export function planRenames(cib: Cib, old: Definition, next: Definition): RenamePlan {
  const renames = findRenames(old, next, undoneRenames(cib, next.text));
  const [before, after] = [resourceTraits(old.policy), resourceTraits(next.policy)];
  const renamed = newNames(renames, "resource");
  const facts = { cib, before, after, renamed, owned: ownedAttributes(cib, before.values()) };
  const { stops, warnings } = unclearRenames(facts);
  const moves = attributeMoves(facts, next);
  const displaced = displacedRecords(cib, moves);
  const attributes = withMarks([...moves, ...displaced]);
  const earlier = cib.forwards ?? [];
  const forwards = earlier
    .map((each) => ({
      ...each,
      to: attributes.find(({ from }) => from === each.to)?.to ?? each.to,
    }))
    .concat(withMarks(moves))
    .filter(
      ({ resource, from }) =>
        after.get(resource)?.kind !== "primitive" && !attributes.some(({ to }) => to === from),
    );
  const carried = [
    ...overrideLines(cib, renames),
    ...moves.map(({ from, to }) => `${describe(from)} becomes ${to.replace(RECORD_PREFIX, "")}`),
    ...displaced.map(
      ({ from, to }) => `the earlier ${describe(from)} is kept as ${to.replace(RECORD_PREFIX, "")}`,
    ),
  ];
  warnings.push(...patternWarnings(old, next, renamed));
  // Clients of every release print the differences, also for a rollback.
  const warned = warnings.map(({ message, hint }) => `warning: ${message}; ${hint}`);
  const changesState = carried.length + stops.length > 0 || forwards.length !== earlier.length;
  return {
    ...facts,
    changesState,
    carry:
      changesState || renames.length > 0 ? { renames, stops, attributes, forwards } : undefined,
    differences: [...diffWithRenames(old, next, renames), ...carried, ...warned],
    warnings,
  };
}

/** A return to an earlier text undoes the renames since then, however much else has changed. */
function undoneRenames({ history, definition }: Cib, text: string): Rename[] {
  const versions = definition === undefined ? [] : [...history, definition];
  const index = versions.findLastIndex((each) => each.text === text);
  let undone: Rename[] = [];
  for (const { renames = [] } of index < 0 ? [] : versions.slice(index + 1)) {
    const step = renames.map(({ kind, from, to }) => {
      const first = undone.find((each) => each.kind === kind && each.from === from);
      return { kind, from: to, to: first?.to ?? from };
    });
    const untouched = undone.filter(
      ({ kind, from }) =>
        !renames.some((each) => each.kind === kind && [each.from, each.to].includes(from)),
    );
    undone = [...untouched, ...step];
  }
  return undone;
}

/** An attribute stays if the new definition still uses it, for example in a rule. */
function attributeMoves({ owned, renamed, after }: RenameFacts, next: Definition): Forward[] {
  if (renamed.size === 0) return [];
  const words = new Set(next.text.replace(/(^|\s)#\s.*/g, "").match(/[\w.-]+/g));
  return owned.flatMap(({ name, prefix, resource, suffix }) => {
    const to = renamed.get(resource);
    if (to === undefined || (words.has(name) && !after.has(resource))) return [];
    return { resource, from: name, to: prefix + to + suffix };
  });
}

/** A new name may still have the record of a database that was removed. */
function displacedRecords(
  { attributes = [], definition }: Cib,
  moves: readonly NameChange[],
): NameChange[] {
  return moves
    .filter(({ to }) => to.startsWith(RECORD_PREFIX) && attributes.some(({ name }) => name === to))
    .filter(({ to }) => !moves.some(({ from }) => from === to))
    .map(({ to }) => ({ from: to, to: to.replace(RECORD_PREFIX, `$&#${definition?.version}-`) }));
}

/** A record that may be outdated must remain marked. */
function withMarks<Move extends NameChange>(moves: readonly Move[]): Move[] {
  const marks = moves
    .filter(({ from }) => from.startsWith(RECORD_PREFIX))
    .map((each) => ({ ...each, from: outdatedMarkOf(each.from), to: outdatedMarkOf(each.to) }));
  return [...moves, ...marks];
}

function describe(name: string): string {
  return name.startsWith(RECORD_PREFIX)
    ? name.replace(RECORD_PREFIX, "record ")
    : `attribute ${name}`;
}

function overrideLines(cib: Cib, renames: readonly Rename[]): string[] {
  return cib.overrides.flatMap((each) => {
    const rename = renames.find(({ kind, from }) => isOverrideOf(cib, each, kind, from));
    if (rename !== undefined) return `override ${each.id} moves to ${rename.to}`;
    const isReplaced = renames.some(({ kind, to }) => isOverrideOf(cib, each, kind, to));
    return isReplaced
      ? `override ${each.id} is removed, because it was set for an earlier ${each.target}`
      : [];
  });
}

/** A pattern cannot be rewritten, so a rename may change the constraints that apply. */
function patternWarnings(
  old: Definition,
  next: Definition,
  renamed: ReadonlyMap<string, string>,
): Diagnostic[] {
  const patternsOf = ({ policy }: Definition): string[] =>
    policy.constraints.flatMap((each) => (each.kind === "location" ? (each.pattern ?? []) : []));
  const earlier = new Set(patternsOf(old));
  return [...new Set(patternsOf(next))].flatMap((pattern) => {
    const compiled = compilePattern(pattern.replace(/^!/, ""));
    if (!earlier.has(pattern) || !("expression" in compiled)) return [];
    return [...renamed]
      .filter(([from, to]) => compiled.expression.test(from) !== compiled.expression.test(to))
      .map(
        ([from, to]): Diagnostic => ({
          code: "RENAME_CHANGES_PATTERN",
          severity: "warning",
          message: `the location pattern ${pattern} matches only one of the names ${from} and ${to}`,
          hint: "to change the name and the pattern together: paceline config edit",
        }),
      );
  });
}
