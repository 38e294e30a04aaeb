import { isMap, isSeq, type Node, type Scalar, visit, Document as YamlDocument } from "yaml";

/** Writes plain maps, lists and strings as YAML, preceded by `remarks` as comments. */
export function writePlain(
  plain: Readonly<Record<string, unknown>>,
  remarks: readonly string[] = [],
): string {
  const document = new YamlDocument(plain, {
    aliasDuplicateObjects: false,
    // The loader takes scalars as they are written, so false and 5 need no quotes.
    schema: "failsafe",
    customTags: ["null"],
  });
  visit(document, { Scalar: (_key, scalar) => quoteIfNeeded(scalar) });
  if (remarks.length > 0) {
    document.commentBefore = remarks.map((remark) => ` ${remark}`).join("\n");
  }
  useFlowStyle(document);
  return document.toString({ lineWidth: 0, flowCollectionPadding: true });
}

/** Quotes strings that would otherwise be read as null or lose their line breaks. */
function quoteIfNeeded(scalar: Scalar): void {
  if (typeof scalar.value !== "string") return;
  if (/^(|~|null|Null|NULL)$|\n/.test(scalar.value)) scalar.type = "QUOTE_DOUBLE";
}

/** One line per node, resource and constraint. */
function useFlowStyle(document: YamlDocument): void {
  if (!isMap(document.contents)) return;
  for (const section of document.contents.items) {
    const name = String(section.key);
    const lists = name === "constraints" || name === "defaults" || name === "fencing";
    flowBelow(section.value as Node | null, lists ? 2 : 1);
  }
}

function flowBelow(node: Node | null, depth: number): void {
  if (isMap(node)) {
    if (depth <= 0) node.flow = true;
    for (const pair of node.items) flowBelow(pair.value as Node | null, depth - 1);
  } else if (isSeq(node)) {
    if (depth <= 0) node.flow = true;
    for (const item of node.items) flowBelow(item as Node | null, depth - 1);
  }
}
