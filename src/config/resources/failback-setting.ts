import { isWritten } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { PLACEMENT_SETTINGS } from "../../model/settings/resource-settings.ts";
import { kindsOf } from "../../model/settings/setting.ts";
import { freeId, type LoadContext } from "../values/load-context.ts";
import type { MapFields } from "../values/map-fields.ts";
import { type OptionTable, readOption } from "../values/option-table.ts";

const FAILBACK: OptionTable = { noun: "setting", kinds: kindsOf(PLACEMENT_SETTINGS) };

/**
 * Adds the `failback` setting to a resource's meta attributes. The policy engine treats it as a
 * meta attribute, so group members inherit it and defaults can set it.
 */
export function withFailback(
  context: LoadContext,
  fields: MapFields,
  id: string,
  meta: readonly AttributeSet[],
): readonly AttributeSet[] {
  const entry = fields.entry("failback");
  const option = entry && readOption(context, FAILBACK, entry);
  if (entry === undefined || option === undefined) return meta;
  if (fields.has("clone") || fields.has("bundle")) {
    const message = `${fields.label} can't have failback: only primitives and groups fail back`;
    const hint = "use the meta attribute resource-stickiness for instances";
    context.report.error("RESOURCE_KIND", entry.keySpan, message, hint);
    return meta;
  }
  if (isWritten(meta, "resource-stickiness")) {
    const message = `${fields.label} has failback and resource-stickiness, which both control whether it moves back`;
    context.report.error("AMBIGUOUS", entry.keySpan, message, "remove one of them");
  }
  const values = new Map([[option.name, option.value]]);
  return [...meta, { id: freeId(context, `${id}-failback`, entry.keySpan), score: 0, values }];
}
