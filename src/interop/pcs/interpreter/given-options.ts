import type { PlainMap } from "../../../config/write/flow-text.ts";
import type { Definition } from "../../../model/definition/definition.ts";
import { ResourceOptions } from "../../../model/definition/resource-options.ts";

/** The options of a resource that has the meta attributes of a command, and the defaults of the edited definition. */
export function givenOptions(meta: PlainMap, original?: Definition): ResourceOptions {
  const values = new Map(Object.entries(meta).map(([name, value]) => [name, String(value)]));
  return new ResourceOptions([{ id: "given", score: 0, values }], {
    defaults: original?.policy.resourceDefaults ?? [],
  });
}
