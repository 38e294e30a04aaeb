import { isOverrideOf } from "../../cib/carried-state.ts";
import type { NameChange } from "../../model/cluster/carry-over.ts";
import type { Override } from "../../model/cluster/cib.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { type Likeness, resembles } from "../../model/succession/resource-likeness.ts";
import type { ResourceTraits } from "../../model/succession/resource-traits.ts";
import type { RenameFacts } from "./rename-facts.ts";

const HINT = "if this is a rename, make it a separate change: paceline resource rename OLD NEW";

/**
 * Handles resources that may continue under another name, although no rename is evident. Whatever may have been
 * stopped by hand stays stopped. Other state stays with the old name, with a warning.
 */
export function unclearRenames(facts: RenameFacts): {
  stops: NameChange[];
  warnings: Diagnostic[];
} {
  const { cib, before, after, renamed, owned } = facts;
  const taken = new Set(renamed.values());
  const successor = (id: string): string | undefined =>
    renamed.get(id) ??
    (after.get(id)?.kind === before.get(id)?.kind && !taken.has(id) ? id : undefined);
  const continued = new Set([...before.keys()].map(successor));
  const added = [...after.values()].filter(
    ({ id, kind }) => kind === "primitive" && !continued.has(id),
  );
  const heirs = (old: ResourceTraits, threshold: Likeness): string[] =>
    old.primitives.flatMap(
      (id) =>
        successor(id) ??
        added.filter((each) => resembles(before.get(id)!, each, threshold)).map((each) => each.id),
    );
  const stops: NameChange[] = [];
  const warnings: Diagnostic[] = [];
  const warn = (message: string, hint: string): void =>
    void warnings.push({ code: "UNCLEAR_RENAME", severity: "warning", message, hint });
  for (const old of before.values()) {
    const { id } = old;
    // An override also applies to a resource of another kind that takes the name.
    const keepsOverrides = after.has(id) && !taken.has(id) && !renamed.has(id);
    const overrides = cib.overrides.filter(
      (each) => !keepsOverrides && isOverrideOf(cib, each, "resource", id),
    );
    const isGone = successor(id) === undefined;
    const isStopped = isStoppedByHand(overrides);
    const reused = after.has(id) && !taken.has(id) ? [id] : [];
    const held = !isStopped ? [] : isGone ? outermost(facts, heirs(old, "possibly-same")) : reused;
    for (const to of held) {
      stops.push({ from: id, to });
      warn(
        `${to} stays stopped, because it may continue ${id}, which was stopped by hand`,
        `to start it: paceline resource start ${to}`,
      );
    }
    if (!isGone) continue;
    const left = [
      ...overrides
        .filter(
          ({ kind }) => kind !== "start" && (kind !== "stop" || (isStopped && held.length === 0)),
        )
        .map((each) => `the override ${each.id}`),
      ...owned
        .filter(({ resource }) => resource === id)
        .map((each) => (each.isRecord ? "the record of its data" : `the attribute ${each.name}`)),
    ];
    const possible = left.length === 0 ? [] : outermost(facts, heirs(old, "same-agent"));
    if (possible.length > 0) {
      warn(
        `${id} is removed, and is not evidently renamed to ${possible.join(" or ")}; not carried over: ${[...new Set(left)].join(", ")}`,
        HINT,
      );
    }
  }
  return { stops, warnings };
}

function isStoppedByHand(overrides: readonly Override[]): boolean {
  const stop = overrides.find(({ kind }) => kind === "stop");
  return stop !== undefined && !overrides.some(({ kind, at }) => kind === "start" && at > stop.at);
}

/** Replaces primitives by their group or clone if it has no others. */
function outermost({ after }: RenameFacts, primitives: readonly string[]): string[] {
  const all = new Set(primitives);
  const isWhole = (id = ""): boolean =>
    after.get(id)?.primitives.every((each) => all.has(each)) === true;
  return [...after.values()]
    .filter((each) => each.primitives.length > 0 && isWhole(each.id) && !isWhole(each.parent))
    .map(({ id }) => id);
}
