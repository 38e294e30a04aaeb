import { note } from "../core/note.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ActiveDefinition } from "./definition/active-definition.ts";
import type { DefinitionNews } from "./definition/definition-gossip.ts";
import type { ReplicatedCib, ReplicatedCibOutput } from "./definition/replicated-cib.ts";
import type { Leadership } from "./leadership/node-leadership.ts";
import type { Trust } from "./peers/node-trust.ts";

/** Handles a failed write. This node takes no part in decisions until it can write again. */
export function storeFailed(node: ThisNode, trust: Trust, message: string): void {
  node.out.push(
    note("error", "storage", `cannot write to the state directory: ${message}`, {
      hint: "free space or repair the file system: this node takes no part in decisions until it can write",
    }),
  );
  trust.writeFailed(message);
  node.events.add("cib", { kind: "storage-trouble", on: true, message });
}

/** Equals DAEMON_EXIT.stayDown: systemd does not restart the daemon. */
const STAY_DOWN = 100;

/**
 * Exits because a later release has replaced the format that this release reads, which it may do
 * once all nodes are upgraded. The guardian stops the resources, since they follow an old
 * definition.
 */
export function stayDown(node: ThisNode, reason: string): void {
  const hint = "upgrade paceline on this node; its state directory is kept as it is";
  node.out.push(note("error", "outdated", reason, { hint }));
  node.out.push({ kind: "exit", code: STAY_DOWN, reason, guardMs: 0 });
}

/** Reports the definition read from disk as current, once the CIB has caught up. */
export function confirmDefinition(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  const { cib } = node;
  const { isCurrent } = store;
  if (!definitionNews.isUnconfirmed || !isCurrent || cib.definition === undefined) return;
  // Keep the local file with its new addresses until the DC or an operator commits it.
  if (activeDefinition.moved !== undefined) return;
  definitionNews.isUnconfirmed = false;
  const { text, version } = cib.definition;
  const definition = activeDefinition.read(text);
  node.out.push({ kind: "definition", text, definition, version, isCurrent });
}

export function roleChanged(
  node: ThisNode,
  leadership: Leadership,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
  role: Extract<ReplicatedCibOutput, { kind: "role" }>,
): void {
  const { ready, term, leader } = role;
  leadership.election = { leads: role.role === "leader", ready, term, leader };
  votersChanged(node, store, definitionNews);
  node.out.push({ kind: "changed" });
}

/** Excused votes (last man standing, a dismissed peer) lower the expected votes. */
export function votersChanged(
  node: ThisNode,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  definitionNews.haveVotersChanged = true;
  node.events.later(() => publishExcusedVoters(node, store, definitionNews));
}

/** Reads the excused voters as late as possible, because new rules may still be queued for the CIB. */
export function publishExcusedVoters(
  node: ThisNode,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  if (!definitionNews.haveVotersChanged) return;
  definitionNews.haveVotersChanged = false;
  node.events.add("membership", {
    kind: "excused",
    nodes: store.excused(),
    awaited: store.awaited(),
  });
}
