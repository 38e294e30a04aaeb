import { has, isInteger, isText, listOf } from "../../core/json-fields.ts";
import type { Override, TicketRecord } from "./cib.ts";

/** The storage key of the saved states that no operator has acknowledged yet. */
export const SAVED_STATES_KEY = "saved-states";

/** The settings that a node had before it yielded to a forced takeover. */
export interface SavedState {
  /** Counts up from the daemon's incarnation, so it is unique on its node. */
  readonly id: number;
  /** How it differs from the state that replaced it. */
  readonly changes: readonly string[];
  readonly definition: string;
  readonly overrides: readonly Override[];
  readonly tickets: readonly TicketRecord[];
}

export const areSavedStates = listOf(
  has({ id: isInteger, changes: listOf(isText), definition: isText }),
) as (value: unknown) => value is SavedState[];

export function savedStateDirectory(stateDir: string, id: number): string {
  return `${stateDir}/set-aside-${id}`;
}
