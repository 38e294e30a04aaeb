import { isTrue } from "../../core/written-boolean.ts";
import type {
  Constraint,
  LocationConstraint,
  PolicyDefinition,
  PolicyNode,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { type ImportedOptions, NOWHERE, type PlaceOf } from "./imported-options.ts";

/** Node attributes that Pacemaker's commands set. paceline's overrides have the same names. */
export const NODE_STATES = ["standby", "maintenance"] as const;

/**
 * The ids that `crm_resource --ban` and `--move` generate (tools/crm_resource_ban.c in Pacemaker).
 */
const BY_COMMAND = /^cli-(ban|prefer|standby)-/;

/** The override that has the same effect as a constraint from one of those commands. */
export interface ManualMove {
  readonly kind: "ban" | "migrate";
  readonly target: string;
  readonly node: string;
  readonly role?: "Promoted";
  /** The end of its lifetime, in ISO 8601. */
  readonly until?: string;
}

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
    const move = manualMove(constraint);
    if (move !== undefined)
      losses.push(`${constraint.id}${placeOf(constraint.id)} ${adviceFor(move)}`);
    return move === undefined;
  });
  return {
    policy: { ...policy, nodes, constraints },
    remarks: [...remarks, ...losses.map((each) => `- ${each}`)],
    losses,
  };
}

function withoutStates(node: PolicyNode, remarks: string[], placeOf: PlaceOf): PolicyNode {
  const attributes = node.attributes.map((set): AttributeSet => {
    // A state that depends on a rule is a schedule, which no command sets.
    if (set.rule !== undefined) return set;
    const values = new Map(set.values);
    for (const name of NODE_STATES) {
      if (isTrue(values.get(name))) {
        remarks.push(
          `- ${node.name} was in ${name}${placeOf(node.id)}; to keep that: paceline node ${name} ${node.name}`,
        );
      }
      values.delete(name);
    }
    return { ...set, values };
  });
  return { ...node, attributes };
}

/** Returns undefined for other constraints, and for one that was edited into something that no override expresses. */
export function manualMove(constraint: Constraint): ManualMove | undefined {
  if (constraint.kind !== "location" || !BY_COMMAND.test(constraint.id)) return undefined;
  const { resource: target, rules, score = rules[0]?.score ?? 0 } = constraint;
  const role = (rules[0]?.role ?? constraint.role ?? "started").toLowerCase();
  const isPromoted = role === "promoted" || role === "master";
  const place = nodeAndLifetime(constraint);
  if (target === undefined || place === undefined) return undefined;
  if (Math.abs(score) < INFINITY_SCORE || !(isPromoted || role === "started")) return undefined;
  const kind = score < 0 ? "ban" : "migrate";
  return { kind, target, ...place, ...(isPromoted && { role: "Promoted" }) };
}

function nodeAndLifetime({
  node,
  rules,
}: LocationConstraint): Pick<ManualMove, "node" | "until"> | undefined {
  const [rule, ...otherRules] = rules;
  if (rule === undefined) return node === undefined ? undefined : { node };
  const [name, date, ...others] = rule.conditions;
  if (otherRules.length + others.length > 0 || !name || !("attribute" in name)) return undefined;
  if (name.attribute !== "#uname" || name.operation !== "eq" || !name.value) return undefined;
  if (date === undefined) return { node: name.value };
  const isLifetime = rule.booleanOp === "and" && "end" in date && date.operation === "lt";
  return isLifetime ? { node: name.value, until: date.end } : undefined;
}

function adviceFor({ kind, target, node, role, until }: ManualMove): string {
  const command = `paceline resource ${kind} ${target} ${node}${role ? ` --role ${role}` : ""}`;
  return `was set by hand${until ? `, until ${until}` : ""}; to keep that: ${command}`;
}
