import { CLUSTER_ENTRIES } from "./cluster-entries.ts";
import { DEFINITION_ENTRIES } from "./definition-entries.ts";
import type { Entry } from "./entry.ts";
import { FENCING_ENTRIES } from "./fencing-entries.ts";
import { HOST_ENTRIES } from "./host-entries.ts";
import { NODE_ENTRIES } from "./node-entries.ts";
import { RESOURCE_ENTRIES } from "./resource-entries.ts";
import { SERVICE_ENTRIES } from "./service-entries.ts";

/** Every problem that paceline reports. A new one needs an entry, and a call of `problem` or `warning`. */
export const CATALOGUE = {
  ...CLUSTER_ENTRIES,
  ...DEFINITION_ENTRIES,
  ...NODE_ENTRIES,
  ...FENCING_ENTRIES,
  ...RESOURCE_ENTRIES,
  ...SERVICE_ENTRIES,
  ...HOST_ENTRIES,
};

export type ProblemCode = keyof typeof CATALOGUE;

export type ValuesOf<Code extends ProblemCode> = (typeof CATALOGUE)[Code]["example"];

/** Returns undefined for a code of the loader, of the planner or of a later release. */
export function entryOf(code: string): Entry<object> | undefined {
  if (!Object.hasOwn(CATALOGUE, code)) return undefined;
  return CATALOGUE[code as ProblemCode] as unknown as Entry<object>;
}
