import { note } from "../core/note.ts";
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
import { beginFencingAsCoordinator } from "./fencing/cluster-fencing.ts";
import { endFencingAsCoordinator } from "./fencing/dc-handover.ts";
import type { FencingState } from "./fencing/fencing-state.ts";
import { expiredTraces } from "./host/agent-tracing.ts";
import { releaseHeldUp } from "./leadership/leave-permission.ts";
import type { Leadership } from "./leadership/node-leadership.ts";
import type { LinkTable } from "./peers/link-table.ts";
import type { Announcing } from "./planning/announcing.ts";
import type { Coordinator } from "./planning/coordinator.ts";
import { type FailbackMemory, sendFailbacks } from "./planning/failback-memory.ts";
import { noteSettled } from "./planning/left-ahead.ts";
import type { RetryOutput } from "./retries/retry-ports.ts";
import type { OrderExecutor } from "./state/order-executor.ts";

/**
 * Returns the coordinator role that this node should have, if any. With quorum, the Raft leader is
 * the DC once it is ready. Without quorum, the highest-ranking member is the acting coordinator,
 * which applies no-quorum-policy and never changes the CIB.
 */
export function wantedCoordination(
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

export interface RoleFacts {
  /** The result of `wantedCoordination`. */
  readonly wanted: Coordination | undefined;
  /** The nodes that have left the view; undefined if the view has not changed. */
  readonly lost: readonly string[] | undefined;
}

/** Takes, updates or resigns the coordinator role according to the view and the election. */
export function settleDcRole(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  fencing: FencingState,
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
    if (current !== undefined) endFencingAsCoordinator(node, fencing);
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

function resignDcRole(node: ThisNode, fencing: FencingState): void {
  node.events.add("dcRole", { kind: "give-up" });
  node.events.later(() => {
    node.events.add("retries", { kind: "role-ended" });
    endFencingAsCoordinator(node, fencing);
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
  fencing: FencingState,
  { by, view }: Partition,
): void {
  const message = by.acting
    ? `${node.self} acts for this side, which has no quorum: ${quorumWords(view.quorum)}`
    : `${node.self} is the DC of term ${by.term}`;
  const fields = { term: by.term, acting: by.acting, members: [...node.members().keys()] };
  node.out.push(note("info", "coordinator", message, fields));
  coordinator.setWall(node.wall());
  beginFencingAsCoordinator(node, coordinator.status, fencing);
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

export function onSettled(
  node: ThisNode,
  coordinator: Coordinator,
  failbacks: FailbackMemory,
  announcing: Announcing,
): void {
  node.events.add("retries", { kind: "settled" });
  const by = node.by;
  if (by === undefined) return;
  releaseHeldUp(node, coordinator);
  const all = announcing.take();
  if (all !== undefined) {
    for (const name of node.members().keys()) {
      const kept = all.filter((each) => each.node === name);
      const order = { kind: "announce", term: by.term, ...(kept.length > 0 && { kept }) } as const;
      node.send(name, { t: "order", by, order });
    }
  }
  if (by.acting) return;
  dropExpired(node);
  sendFailbacks(node, failbacks);
  noteSettled(node, coordinator);
  node.events.add("calm", { kind: "settled" });
}

/** Carries out the outputs of `FailureRetries`. */
export function fromRetries(node: ThisNode, outputs: readonly RetryOutput[]): void {
  for (const output of outputs) {
    const { by } = node;
    if (by === undefined) return;
    if (output.kind === "note") node.out.push(output);
    else if (output.kind === "replan") {
      node.events.add("coordinator", { kind: "replan", reason: output.reason });
    } else {
      const order = { ...output.order, term: by.term };
      node.send(output.node, { t: "order", by, order });
    }
  }
}

/** Removes expired overrides and traces from the CIB. */
function dropExpired(node: ThisNode): void {
  const wall = node.wall();
  const ids = node.cib.overrides
    .filter((override) => override.expires !== undefined && override.expires <= wall)
    .map((override) => override.id);
  if (ids.length > 0) node.events.propose({ kind: "remove-overrides", ids }, () => undefined);
  for (const command of expiredTraces(node)) node.events.propose(command, () => undefined);
}
