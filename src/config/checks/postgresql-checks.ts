// biome-ignore-all lint/suspicious/noThenProperty: the key of an order constraint
import type { PrimitiveSource } from "../resources/resource-source.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { LoadContext } from "../values/load-context.ts";

/** Checks the data nodes of a resource with the agent `postgresql`. */
export function checkDataNodes(
  context: LoadContext,
  { id, span, params }: PrimitiveSource,
  nodes: readonly NodeSource[],
): void {
  const eligible = nodes.flatMap(({ name, settings }) =>
    settings?.role === "witness" ? [] : name,
  );
  const written = params.get("nodes");
  const names = written?.text.trim().split(/\s+/) ?? eligible;
  const wrong = names.find((name, at) => !eligible.includes(name) || names.indexOf(name) < at);
  if (wrong !== undefined) {
    const message = `the data nodes of ${id} cannot be ${JSON.stringify(names.join(" "))}`;
    const hint = `name some of these, each once: ${eligible.join(", ")}`;
    context.report.error("BAD_VALUE", written?.span, message, hint);
    return;
  }
  const isChosen = params.get("durability")?.text === "async" || params.has("without_replica");
  if (names.length !== 2 || isChosen) return;
  context.report.warning(
    "ONE_REPLICA",
    span,
    `${id} has only one replica, so commits wait while either node is down`,
    "add a third data node, or choose `without-replica: wait` or `continue` (as an agent parameter: without_replica)",
  );
}
