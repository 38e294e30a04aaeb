import { agentRecords } from "../../cib/agent-records.ts";
import { applyCommand, emptyCib } from "../../cib/apply-command.ts";
import { decodeCib } from "../../cib/cib-codec.ts";
import { lostChanges } from "../../cib/lost-changes.ts";
import type { Entry, RaftOutput } from "../../consensus/raft-types.ts";
import type { Cib, CibCommand } from "../../model/cluster/cib.ts";
import type { SavedState } from "../../model/cluster/saved-state.ts";

/** The CIB after all entries. The stored commit index lags, so even the last ones may be acknowledged. */
export function withEntries(cib: Cib, entries: readonly Entry[]): Cib {
  return entries.reduce(
    (before, entry) =>
      entry.kind === "command"
        ? applyCommand(before, entry.index, entry.command as CibCommand).cib
        : before,
    cib,
  );
}

export interface YieldedState {
  /** The agents' records, if this node had changes that the takeover lacks. */
  readonly changed?: Readonly<Record<string, string>>;
  /** The operators' settings, if they differ. */
  readonly settings?: Omit<SavedState, "id">;
}

/** The parts of this node's CIB that must survive its yield to a takeover. */
export function yieldedState(
  cib: Cib,
  { hasDiverged, entries, data }: Extract<RaftOutput, { kind: "yielded" }>,
): YieldedState {
  if (!hasDiverged) return {};
  const own = withEntries(cib, entries);
  const kept = decodeCib(data);
  const changed = Object.fromEntries(agentRecords(own));
  const changes = lostChanges(own, kept.ok ? kept.cib : emptyCib());
  if (changes.length === 0) return { changed };
  const { definition, overrides, tickets } = own;
  return { changed, settings: { changes, definition: definition?.text ?? "", overrides, tickets } };
}
