import { has, isFlag, isInteger, isNumber, isText, listOf, optional } from "../core/json-fields.ts";
import type { Cib } from "../model/cluster/cib.ts";

/** The fields that every release's CIB must have. */
const isVersion = has({
  version: isInteger,
  text: isText,
  author: isText,
  at: isNumber,
  nodes: optional(listOf(isText)),
});
const isOverride = has({ id: isText, kind: isText, target: isText, author: isText, at: isNumber });
const isFencing = has({
  id: isText,
  target: isText,
  action: isText,
  requestedBy: isText,
  reason: isText,
  startedAt: isNumber,
  outcome: isText,
});
const isTicket = has({ id: isText, granted: isFlag, standby: isFlag });
const isAttribute = has({ node: optional(isText), name: isText, value: isText });
const isDeparture = has({
  node: isText,
  incarnation: isInteger,
  at: isNumber,
  active: optional(listOf(has({ resource: isText, role: isText }))),
});

const hasCibShape = has({
  index: isInteger,
  definition: optional(isVersion),
  history: listOf(isVersion),
  overrides: listOf(isOverride),
  fencing: listOf(isFencing),
  tickets: listOf(isTicket),
  attributes: optional(listOf(isAttribute)),
  departures: optional(listOf(isDeparture)),
});

export function isCib(value: unknown): value is Cib {
  return hasCibShape(value);
}
