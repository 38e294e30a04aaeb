import { openFencing } from "../../cib/away-nodes.ts";
import { warning } from "../../health/warning.ts";
import type { SplitArbitration } from "../../membership/split-arbitration.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { hasRegister } from "../settings/voting-rules.ts";

/**
 * Tracks whether the arbiter or disk has recorded a forced takeover. Until it has, its record may name the nodes that
 * were confirmed off, and would end their wait after a boot (`consensus/boot-wait.ts`).
 */
export class TakeoverRecord {
  readonly #arbitration: SplitArbitration;
  /** By node: the last confirmation after which the tie-breaker did not name it. */
  readonly #recorded = new Map<string, string>();

  constructor(arbitration: SplitArbitration) {
    this.#arbitration = arbitration;
  }

  /** Whether a confirmation could start a takeover that the tie-breaker cannot record. */
  isOutOfReach(node: NodeFacts): boolean {
    const isAnswering = this.#arbitration.report()?.state === "ok";
    return hasRegister(node.definition) && !isQuorate(node) && !isAnswering;
  }

  /** Whether the node is confirmed off, and the tie-breaker may still let it start alone. */
  isPending(node: NodeFacts, name: string): boolean {
    const record = hasRegister(node.definition) ? openFencing(node.cib.fencing, name) : undefined;
    return record?.outcome === "confirmed-by-operator" && this.#recorded.get(name) !== record.id;
  }

  /** To be called after every step. */
  reconcile(node: NodeFacts): void {
    for (const { name } of node.definition.nodes) {
      if (!this.isPending(node, name)) continue;
      const finding = this.#arbitration.report()?.finding;
      if (finding?.code === "COUNTS" && !finding.voters.includes(name))
        this.#recorded.set(name, openFencing(node.cib.fencing, name)!.id);
    }
  }

  /** `excused`: the nodes whose votes do not count. */
  warnings(node: NodeFacts, excused: readonly string[]): StatusWarning[] {
    if (!isDc(node) || this.#arbitration.report()?.state !== "failing") return [];
    const nodes = excused.filter((name) => this.isPending(node, name));
    return nodes.length === 0 ? [] : [warning("TAKEOVER_UNRECORDED", { nodes })];
  }
}
