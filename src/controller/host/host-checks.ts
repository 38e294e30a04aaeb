import type { ChecksOutput, CheckTurned } from "../../lrm/health-checks.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Carries out the outputs of the node's health checks. */
export function fromChecks(node: ThisNode, outputs: readonly ChecksOutput[]): void {
  for (const output of outputs) {
    if (output.kind === "attribute") {
      const { name, value } = output;
      node.events.add("lrm", { kind: "set-attribute", name, value });
    } else if (output.kind === "turned") noteCheck(node, output);
    else node.out.push(output);
  }
}

/** Records a check result in the timeline, unless it is the expected initial success. */
function noteCheck(node: ThisNode, { check, target, passes, isFirst, note }: CheckTurned): void {
  node.out.push(note);
  if (passes && isFirst) return;
  const of = target === undefined ? {} : { target };
  const fact = { code: "CHECK_TURNED", node: node.self, check, ...of, passes } as const;
  node.incidents.witnessed(fact, node.wall(), { node: node.self });
}

/** Configures the checks of the current definition. A witness runs nothing, so it has none. */
export function configureChecks(node: ThisNode): void {
  const { definition } = node;
  const role = definition.nodes.find((each) => each.name === node.self)?.role;
  const checks = role === "witness" ? [] : definition.checks;
  node.events.add("checks", { kind: "configure", checks });
}
