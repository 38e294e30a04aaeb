import { didYouMean } from "../../core/suggestion.ts";
import type { PrimitiveSource } from "../resources/resource-source.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";

/** Checks the parameters of a database that depend on one another, or on the nodes. */
export function checkDatabase(
  context: LoadContext,
  source: PrimitiveSource,
  nodes: readonly NodeSource[],
): void {
  const names = dataNodes(context, source, nodes);
  if (source.primitive.agent?.type === "redis") return;
  checkTls(context, source);
  const confirmAt = source.params.get("confirm_at");
  if (confirmAt !== undefined && nodes.every(({ policy }) => policy.site === undefined)) {
    const message = `confirm-at of ${source.id} has no effect, because no node has a site`;
    context.report.error("NO_SITE", confirmAt.span, message, "give each node a site, or remove it");
  }
  if (names === undefined) return;
  const promotable = nodesExcept(context, source, "never_promote", names);
  const confirming = nodesExcept(context, source, "never_confirm", names);
  if (promotable.length === 0) {
    const message = `no data node of ${source.id} may be promoted`;
    const { span } = source.params.get("never_promote") ?? source;
    context.report.mistake("BAD_PARAM", span, message, "remove a node from `never-promote`");
  } else if (source.params.get("durability")?.text !== "async") {
    checkConfirming(context, source, names, promotable, confirming);
  }
}

function dataNodes(
  context: LoadContext,
  { id, params, primitive }: PrimitiveSource,
  nodes: readonly NodeSource[],
): readonly string[] | undefined {
  const eligible = nodes.flatMap(({ name, settings }) =>
    settings?.role === "witness" ? [] : name,
  );
  const written = params.get("nodes");
  const isRedis = primitive.agent?.type === "redis";
  if (isRedis && written?.text === "") return eligible;
  const names = written?.text.trim().split(/\s+/) ?? eligible;
  if (names.every((name, at) => eligible.includes(name) && names.indexOf(name) === at))
    return names;
  const message = `the data nodes of ${id} cannot be ${JSON.stringify(names.join(" "))}`;
  const hint = `name some of these, each once: ${eligible.join(", ")}`;
  // Release 0.3 did not check the nodes of Redis.
  context.report[isRedis ? "mistake" : "error"]("BAD_VALUE", written?.span, message, hint);
  return undefined;
}

/** Returns the data nodes that a parameter does not name. */
function nodesExcept(
  context: LoadContext,
  { id, params }: PrimitiveSource,
  param: string,
  names: readonly string[],
): readonly string[] {
  const written = params.get(param);
  const excluded: readonly string[] = written?.text.match(/\S+/g) ?? [];
  for (const name of excluded.filter((each) => !names.includes(each))) {
    const message = `${param} of ${id} names ${quote(name)}, which is not a data node`;
    const hint = didYouMean(name, names, `name some of these: ${names.join(", ")}`);
    context.report.mistake("BAD_PARAM", written?.span, message, hint);
  }
  return names.filter((name) => !excluded.includes(name));
}

function checkConfirming(
  context: LoadContext,
  { id, span, params }: PrimitiveSource,
  names: readonly string[],
  promotable: readonly string[],
  confirming: readonly string[],
): void {
  const primary = promotable.find((name) => confirming.includes(name)) ?? promotable[0];
  const replicas = confirming.filter((name) => name !== primary).length;
  const isLimited = confirming.length < names.length;
  if (replicas === 0 && isLimited) {
    context.report.mistake(
      "BAD_PARAM",
      params.get("never_confirm")?.span,
      `no replica of ${id} could confirm a commit while ${primary} is the primary`,
      "remove a node from `never-confirm`, or choose `durability: async`",
    );
  }
  if (replicas !== 1 || params.has("without_replica")) return;
  const remedy = isLimited ? "let another data node confirm" : "add a third data node";
  context.report.warning(
    "ONE_REPLICA",
    span,
    isLimited
      ? `${id} has only one replica that confirms, so commits wait while it is down`
      : `${id} has only one replica, so commits wait while either node is down`,
    `${remedy}, or choose \`without-replica: wait\` or \`continue\` (as an agent parameter: without_replica)`,
  );
}

function checkTls(context: LoadContext, { id, params }: PrimitiveSource): void {
  const mode = params.get("replication_tls");
  if (!mode?.text.startsWith("verify-") || params.get("replication_ca_file")?.text) return;
  const message = `${id} cannot verify the primary's certificate without a CA file`;
  const hint = "add `replication-ca-file: PATH`, or choose `replication-tls: require`";
  context.report.mistake("MISSING_KEY", mode.span, message, hint);
}
