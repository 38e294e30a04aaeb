import { parseBoolean } from "../../core/written-boolean.ts";
import type {
  LocationConstraint,
  PolicyDefinition,
  PolicyNode,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { type ImportedOptions, NOWHERE, type PlaceOf } from "./imported-options.ts";

/** Node attributes that Pacemaker's commands set, each with the equivalent paceline command. */
const NODE_STATES: Readonly<Record<string, string>> = {
  standby: "standby",
  maintenance: "maintenance",
};

/**
 * The ids that `crm_resource --ban` and `--move` generate (tools/crm_resource_ban.c in Pacemaker).
 */
const BY_COMMAND = /^cli-(ban|prefer|standby)-/;

/**
 * Removes temporary manual overrides, which would be permanent in a definition. Each becomes a
 * remark with the equivalent paceline command.
 */
export function importStates(
  policy: PolicyDefinition,
  placeOf: PlaceOf = NOWHERE,
): ImportedOptions & { readonly losses: readonly string[] } {
  const remarks: string[] = [];
  const losses: string[] = [];
  const nodes = policy.nodes.map((node) => withoutStates(node, remarks, placeOf));
  const constraints = policy.constraints.filter((constraint) => {
    if (!BY_COMMAND.test(constraint.id)) return true;
    if (constraint.kind === "location") losses.push(commandFor(constraint, placeOf));
    return constraint.kind !== "location";
  });
  return {
    policy: { ...policy, nodes, constraints },
    remarks: [...remarks, ...losses.map((each) => `- ${each}`)],
    losses,
  };
}

function withoutStates(node: PolicyNode, remarks: string[], placeOf: PlaceOf): PolicyNode {
  const attributes = node.attributes.map((set): AttributeSet => {
    const values = new Map(set.values);
    for (const [name, command] of Object.entries(NODE_STATES)) {
      const isOn = parseBoolean(values.get(name) ?? "") === true;
      if (isOn) {
        remarks.push(
          `- ${node.name} was in ${name}${placeOf(node.id)}; to keep that: paceline node ${command} ${node.name}`,
        );
      }
      values.delete(name);
    }
    return { ...set, values };
  });
  return { ...node, attributes };
}

function commandFor(
  { id, resource, node, role, score, rules }: LocationConstraint,
  placeOf: PlaceOf,
): string {
  const byRule = rules
    .flatMap(({ conditions }) => conditions)
    .find((each) => "attribute" in each && each.attribute === "#uname");
  const target = node ?? (byRule !== undefined && "value" in byRule ? byRule.value : undefined);
  const sign = score ?? rules[0]?.score ?? 0;
  const command = sign < 0 ? "ban" : "migrate";
  const promoted =
    role !== undefined && /^(promoted|master)$/i.test(role) ? " --role Promoted" : "";
  const what = [resource, target].filter((word) => word !== undefined).join(" ");
  return `${id}${placeOf(id)} was set by hand; to keep that: paceline resource ${command} ${what}${promoted}`;
}
