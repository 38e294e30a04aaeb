import type { PolicyDefinition } from "./policy-definition.ts";

/** The `id` that a definition gives to a node. A shared one does not count, because agents use ids as reservation keys. */
export function writtenNodeId({ nodes }: PolicyDefinition, name: string): string | undefined {
  const id = nodes.find((node) => node.name === name)?.id;
  return id !== name && nodes.filter((node) => node.id === id).length === 1 ? id : undefined;
}
