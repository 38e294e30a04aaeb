import type {
  OperationDefinition,
  PolicyDefinition,
  PrimitiveDefinition,
} from "../../model/definition/policy-definition.ts";

/**
 * Merges a primitive with its template (Pacemaker Explained, "Reusing Resource Definitions"). The
 * primitive's attribute sets take precedence, as do its operations of the same name and role.
 * Returns undefined if the template does not exist.
 */
export function expandTemplate(
  definition: PolicyDefinition,
  primitive: PrimitiveDefinition,
): PrimitiveDefinition | undefined {
  if (primitive.template === undefined) return primitive;
  const template = definition.templates.find((each) => each.id === primitive.template);
  if (template?.agent === undefined) return undefined;
  return {
    ...primitive,
    agent: template.agent,
    meta: [...template.meta, ...primitive.meta],
    params: [...template.params, ...primitive.params],
    utilization: [...template.utilization, ...primitive.utilization],
    operations: mergeOperations(template.operations, primitive.operations),
  };
}

function mergeOperations(
  fromTemplate: readonly OperationDefinition[],
  own: readonly OperationDefinition[],
): readonly OperationDefinition[] {
  const covered = new Set(own.map(operationKey));
  return [...own, ...fromTemplate.filter((each) => !covered.has(operationKey(each)))];
}

/** Started, Unpromoted and an omitted role are equivalent. */
function operationKey(operation: OperationDefinition): string {
  const role = operation.options.get("role")?.toLowerCase() ?? "started";
  const plain = role === "started" || role === "unpromoted" || role === "slave";
  return `${operation.name}-${plain ? "" : role}`;
}
