import { expect } from "vitest";
import { loadBatch } from "../../src/cli/edit/definition-draft.ts";
import type { Definition } from "../../src/model/definition/definition.ts";

export const EMPTY_CIB = `<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources/><constraints/></configuration><status/></cib>`;

/** The loaded configuration, without generated ids, empty blocks and the spelled-out defaults of pcs. */
export function meaningOf(text: string, more = (_: Definition): object => ({})): unknown {
  const definition = loadBatch(text);
  expect(definition, text).toBeDefined();
  const { policy, fencing, choices } = definition!;
  const { resources, constraints, resourceDefaults, operationDefaults, nodes } = policy;
  const parts = {
    resources: resources.toSorted((a, b) => a.id.localeCompare(b.id)),
    constraints,
    resourceDefaults,
    operationDefaults,
    capacities: nodes.map(({ utilization }) => utilization),
    fencing,
    ...more(definition!),
    options: [choices.fencingEnabled, choices.noQuorumPolicy],
  };
  return JSON.parse(
    JSON.stringify(parts, function (key, value) {
      if (value instanceof Map) return Object.fromEntries(value);
      if (
        key === "id" &&
        (this.kind === undefined || this.conditions || this.attribute || this.sets)
      )
        return undefined;
      if (/Action$|^role$/.test(key) && /^(start|Started)$/.test(value)) return undefined;
      return value === "0s" ? "0" : value;
    }),
  );
}
