import type { PlainMap } from "../../../config/write/flow-text.ts";
import { ResourceOptions } from "../../../model/definition/resource-options.ts";

/** The options of a resource that has the meta attributes of a command. */
export function givenOptions(meta: PlainMap): ResourceOptions {
  const values = new Map(Object.entries(meta).map(([name, value]) => [name, String(value)]));
  return new ResourceOptions([{ id: "given", score: 0, values }], { defaults: [] });
}
