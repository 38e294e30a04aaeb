import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Reads a permanent node attribute from the CIB. */
export function recorded(
  { cib }: Pick<NodeFacts, "cib">,
  node: string,
  name: string,
): string | undefined {
  return cib.attributes?.find((each) => each.node === node && each.name === name)?.value;
}

/** Writes permanent node attributes as the DC, with one open proposal for each at most. */
export class RecordWriter {
  readonly #open = new Set<string>();

  isOpen(target: string, name: string): boolean {
    return this.#open.has(`${target} ${name}`);
  }

  /** An undefined value removes the attribute. */
  write(node: ThisNode, target: string, name: string, value: string | undefined): void {
    const key = `${target} ${name}`;
    if (recorded(node, target, name) === value || this.#open.has(key)) return;
    this.#open.add(key);
    node.events.propose(
      { kind: "set-attribute", node: target, name, ...(value !== undefined && { value }) },
      () => this.#open.delete(key),
    );
  }
}
