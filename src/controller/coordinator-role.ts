import { note } from "../core/note.ts";
import type { Instant } from "../core/units.ts";
import type { View } from "../membership/view.ts";
import type { CibCommand } from "../model/cluster/cib.ts";
import { quorumWords } from "../model/text/quorum-words.ts";
import { recordNothingRun } from "./blocks/run-configurations.ts";
import { actingOf, type NodeFacts } from "./contracts/node-facts.ts";
import type { Coordination } from "./contracts/node-message.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ActiveDefinition } from "./definition/active-definition.ts";
import type { Listening } from "./definition/listening.ts";
import { commitMoved } from "./definition/moved-nodes.ts";
import type { Fencing } from "./fencing/fencing.ts";
import { reconcileAttachment } from "./leadership/coordinator-link.ts";
import type { Leadership } from "./leadership/node-leadership.ts";
import { isAtRest } from "./member-work.ts";
import { receive } from "./message-dispatch.ts";
import type { NodeParts } from "./node-parts.ts";
import type { LinkTable } from "./peers/link-table.ts";
import { describeSituation } from "./peers/tie-breaker-input.ts";
import type { Coordinator } from "./planning/coordinator.ts";
import type { OrderExecutor } from "./state/order-executor.ts";
import { takeEvents } from "./take-event.ts";
import { fenceForQuorum } from "./wanted-fencings.ts";

/**
 * Keeps the role of this node in line with the view and the election, and delivers its messages to itself. Either can
 * cause the other, so they alternate until no message is left.
 */
export class CoordinatorRole {
  readonly #parts: NodeParts;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node, planning, requests } = parts;
    this.#updateRole();
    for (let next = node.toSelf.shift(); next !== undefined; next = node.toSelf.shift()) {
      receive(parts, node.self, next);
      takeEvents(parts);
      this.#updateRole();
    }
    reconcileAttachment(node, parts.leadership.attachment, planning.executor, parts);
    takeEvents(parts);
    if (requests.handler.isWaitedFor && isAtRest(parts)) {
      node.events.add("requests", { kind: "settled" });
      takeEvents(parts);
    }
    parts.reports.sharing.observe(node.now);
  }

  nextDeadline(): Instant | undefined {
    return this.#parts.leadership.attachment.nextDeadline();
  }

  #updateRole(): void {
    const parts = this.#parts;
    const { node, peers, fencing, definition } = parts;
    const { coordinator, executor } = parts.planning;
    describeSituation(node, peers.arbitration, peers.followed, definition.store);
    takeEvents(parts);
    const { hasChanged, lost } = peers.viewNews;
    peers.viewNews = { hasChanged: false, lost: [] };
    for (const name of lost) node.events.add("router", { kind: "node-lost", node: name });
    takeEvents(parts);
    if (hasChanged) parts.reports.sharing.viewChanged(node.now, node.members());
    const { links, listening } = peers;
    const wanted = wantedCoordination(node, links, listening, parts.leadership, executor);
    const facts = { wanted, lost: hasChanged ? lost : undefined };
    changeRole(node, definition.active, coordinator, fencing, facts);
    if (wanted?.acting === true) node.events.later(() => fenceForQuorum(parts));
    takeEvents(parts);
  }
}

/**
 * Returns the coordinator role that this node should have, if any. With quorum, the Raft leader is
 * the DC once it is ready. Without quorum, the highest-ranking member is the acting coordinator,
 * which applies no-quorum-policy and never changes the CIB.
 */
function wantedCoordination(
  node: NodeFacts,
  links: LinkTable,
  listening: Listening,
  { leave, attachment }: Leadership,
  executor: OrderExecutor,
): Coordination | undefined {
  const { view, election } = node;
  if (view === undefined) return undefined;
  if (isOnlyListening(node, links, listening, view)) return undefined;
  if (leave.saidGoodbye && !view.quorum.quorate) return undefined;
  if (view.quorum.quorate) {
    return election.leads && election.ready ? { term: election.term, acting: false } : undefined;
  }
  if (!listening.isOver) return undefined;
  if (actingOf(node, view) !== node.self) return undefined;
  return { term: Math.max(election.term, executor.term, attachment.membersTerm), acting: true };
}

/**
 * Whether a newly started node must keep listening for peers before it acts alone. This also
 * applies to a node that has quorum alone, for example through a tie-breaker. Such a node waits for
 * as long as it cannot send, because it may be a copy of a running node.
 */
function isOnlyListening(
  node: NodeFacts,
  links: LinkTable,
  listening: Listening,
  view: View,
): boolean {
  const voters = node.definition.nodes.filter((each) => each.votes > 0);
  const isAlone = view.peers.length === 0 && voters.length > 1;
  if (!listening.isOver) return !view.quorum.quorate || isAlone;
  return isAlone && view.quorum.quorate && links.isMuteSinceStart;
}

interface RoleFacts {
  /** The result of `wantedCoordination`. */
  readonly wanted: Coordination | undefined;
  /** The nodes that have left the view; undefined if the view has not changed. */
  readonly lost: readonly string[] | undefined;
}

/** Takes, updates or resigns the coordinator role according to the view and the election. */
function changeRole(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  fencing: Fencing,
  { wanted, lost }: RoleFacts,
): void {
  const current = node.by;
  const view = node.view;
  if (wanted === undefined || view === undefined) {
    if (current !== undefined) resignDcRole(node, fencing);
    return;
  }
  if (current?.term !== wanted.term || current.acting !== wanted.acting) {
    // Fencing that began with quorum does not continue without it, and vice versa.
    if (current !== undefined) fencing.handover.endRole();
    node.events.add("retries", { kind: "role-ended" });
    node.events.add("dcRole", { kind: "take", by: wanted, members: node.members() });
    node.events.later(() =>
      beginAsCoordinator(node, activeDefinition, coordinator, fencing, { by: wanted, view }),
    );
  } else if (lost !== undefined) {
    const { joined } = view;
    const members = node.members();
    node.events.add("dcRole", { kind: "view", by: wanted, members, lost, joined });
  }
}

function resignDcRole(node: ThisNode, fencing: Fencing): void {
  node.events.add("dcRole", { kind: "give-up" });
  node.events.later(() => {
    node.events.add("retries", { kind: "role-ended" });
    fencing.handover.endRole();
    node.events.add("requests", { kind: "close" });
  });
}

interface Partition {
  readonly by: Coordination;
  readonly view: View;
}

function beginAsCoordinator(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  fencing: Fencing,
  { by, view }: Partition,
): void {
  const message = by.acting
    ? `${node.self} acts for this side, which has no quorum: ${quorumWords(view.quorum)}`
    : `${node.self} is the DC of term ${by.term}`;
  const fields = { term: by.term, acting: by.acting, members: [...node.members().keys()] };
  node.out.push(note("info", "coordinator", message, fields));
  coordinator.setWall(node.wall());
  fencing.requests.takeRole();
  if (by.acting) return;
  foundCluster(node);
  commitMoved(node, activeDefinition);
}

/** The first DC of a new cluster commits its own file as the first definition. */
function foundCluster(node: ThisNode): void {
  if (node.cib.definition !== undefined) return;
  recordNothingRun(node);
  const command: CibCommand = {
    kind: "apply-definition",
    text: node.definition.text,
    author: `${node.self} (founding)`,
    at: node.wall(),
    nodes: node.definition.nodes.map(({ name }) => name),
  };
  node.events.propose(command, (result) => {
    if (result.ok) return;
    node.out.push(
      note(
        "warn",
        "founding-failed",
        `cannot commit the first definition of the cluster: ${result.message}`,
      ),
    );
  });
}
