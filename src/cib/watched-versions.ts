import { isWatchOpen } from "../model/cluster/change-watch.ts";
import type { Cib, CibCommand, DefinitionVersion } from "../model/cluster/cib.ts";

/** The history once `text` has replaced the definition in force, which ends any watch of it. */
export function historyBefore({ definition, history }: Cib, text: string): DefinitionVersion[] {
  if (definition === undefined) return [];
  const { watch } = definition;
  if (watch === undefined || !isWatchOpen(watch)) return [...history, definition];
  const isRevert = watch.state === "reverting" && text === history.at(-1)?.text;
  const state = isRevert ? "reverted" : "superseded";
  return [...history, { ...definition, watch: { ...watch, state } }];
}

/** A verdict on an earlier version, or on a watch that has ended, changes nothing. */
export function withVerdict(
  { definition }: Cib,
  { version, state, reason }: Extract<CibCommand, { kind: "judge-definition" }>,
): Partial<Cib> {
  const watch = definition?.watch;
  if (definition?.version !== version || watch === undefined || !isWatchOpen(watch)) return {};
  const judged = { ...watch, state, ...(reason !== undefined && { reason }) };
  return { definition: { ...definition, watch: judged } };
}
