import { warning } from "../../health/warning.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/**
 * The members that cannot write their state. They count for the quorum of a view, but can neither vote
 * nor acknowledge a commit. Each reports to all members, since the fault may leave them without a DC.
 */
export class FailingDisks {
  /** Why this node cannot write; undefined if it can. */
  own: string | undefined;
  #sent: { readonly view: NodeFacts["view"]; readonly detail: string | undefined } | undefined;
  readonly #reports = new Map<string, { incarnation: number | undefined; detail: string }>();

  /** Once the disk has failed, reports its state after each change of that state or of the view. */
  report(node: ThisNode): void {
    const { view } = node;
    const detail = this.own;
    const sent = this.#sent ?? { view, detail: undefined };
    if (sent.view === view && sent.detail === detail) return;
    this.#sent = { view, detail };
    for (const name of node.members().keys()) {
      node.send(name, { t: "disk", ...(detail !== undefined && { detail }) });
    }
  }

  receive(node: ThisNode, from: string, detail: string | undefined): void {
    if (detail === undefined) this.#reports.delete(from);
    else this.#reports.set(from, { incarnation: node.incarnations.get(from), detail });
    node.out.push({ kind: "changed" });
  }

  /** `distrusted`: the nodes whose disks the DC already reports. */
  warnings(node: NodeFacts, distrusted: readonly string[]): StatusWarning[] {
    const failing = [...distrusted];
    const found: StatusWarning[] = [];
    for (const [name, { incarnation, detail }] of this.#reports) {
      const isCurrent = node.members().has(name) && node.incarnations.get(name) === incarnation;
      if (!isCurrent || failing.includes(name)) continue;
      failing.push(name);
      found.push(warning("STATE_NOT_WRITTEN", { node: name, detail }, { node: name }));
    }
    return [...found, ...failoverWarnings(node, failing)];
  }
}

function failoverWarnings(node: NodeFacts, failing: readonly string[]): StatusWarning[] {
  const quorum = node.view?.quorum;
  const voters = node.definition.nodes.filter(
    ({ name, votes }) => votes > 0 && node.members().has(name),
  );
  const nodes = voters.map(({ name }) => name).filter((name) => failing.includes(name));
  if (quorum?.quorate !== true || nodes.length === 0) return [];
  const able = voters.filter(({ name }) => !failing.includes(name));
  const usable = able.reduce((sum, { votes }) => sum + votes, 0);
  // With `ignore`, a partition without quorum takes over without a commit.
  const ignoresQuorum = node.definition.choices.noQuorumPolicy === "ignore";
  const needed = able
    .filter(({ votes }) => usable - votes < quorum.needed)
    .filter(({ votes }) => !ignoresQuorum || quorum.votes - votes >= quorum.needed)
    .map(({ name }) => name);
  if (usable < quorum.needed) return [warning("NO_FAILOVER", { nodes, needed: [] })];
  return needed.length === 0 ? [] : [warning("NO_FAILOVER", { nodes, needed })];
}
