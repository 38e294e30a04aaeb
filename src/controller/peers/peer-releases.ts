import { type PeerEvent, PROTOCOL_LEVEL } from "../../model/cluster/peer.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** A cluster attribute: the nodes that support this protocol level, separated by spaces. */
const RECORD = `#fencing-level-${PROTOCOL_LEVEL}`;

/**
 * Tracks which nodes follow the current protocol level. A peer's last advertisement decides. For a
 * peer that this daemon has not heard, the record in the CIB does.
 */
export class PeerReleases {
  readonly #isCurrent = new Map<string, boolean>();
  #isWriting = false;

  heard(event: PeerEvent): void {
    if (event.kind !== "peer-up") return;
    this.#isCurrent.set(event.node, (event.advert.level ?? 0) >= PROTOCOL_LEVEL);
  }

  olderNodes(node: NodeFacts): string[] {
    const isCurrent = (name: string): boolean =>
      name === node.self ||
      (this.#isCurrent.get(name) ?? recordOf(node)?.split(" ").includes(name) ?? false);
    return node.definition.nodes.map(({ name }) => name).filter((name) => !isCurrent(name));
  }

  /** On the DC: writes the record once all nodes are upgraded, and keeps it up to date from then on. */
  record(node: ThisNode): void {
    const { nodes } = node.definition;
    if (!isDc(node) || this.#isWriting || nodes.length < 2) return;
    const older = this.olderNodes(node);
    const recorded = recordOf(node);
    if (node.cib.definition === undefined || (recorded === undefined && older.length > 0)) return;
    const value = nodes.flatMap(({ name }) => (older.includes(name) ? [] : name)).join(" ");
    if (value === recorded) return;
    this.#isWriting = true;
    node.events.propose({ kind: "set-attribute", name: RECORD, value }, () => {
      this.#isWriting = false;
    });
  }
}

function recordOf({ cib }: NodeFacts): string | undefined {
  return cib.attributes?.find(({ node, name }) => node === undefined && name === RECORD)?.value;
}
