import { note } from "../core/note.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ActiveDefinition } from "./definition/active-definition.ts";
import type { DefinitionNews } from "./definition/definition-gossip.ts";
import type { ReplicatedCib, ReplicatedCibOutput } from "./definition/replicated-cib.ts";
import type { Leadership } from "./leadership/node-leadership.ts";
import { noteWriteFailure, type Trust } from "./peers/node-trust.ts";

/** The disk refuses: this node takes no part in decisions until it can write again. */
export function storeFailed(node: ThisNode, trust: Trust, message: string): void {
  node.out.push(
    note("error", "storage", `cannot write to the state directory: ${message}`, {
      hint: "free space or repair the file system: this node takes no part in decisions until it can write",
    }),
  );
  noteWriteFailure(node, trust, message);
  node.events.add("cib", { kind: "storage-trouble", on: true, message });
}

/** As DAEMON_EXIT.stayDown: systemd does not start it again, a person must look. */
const STAY_DOWN = 100;

/**
 * Nodes of a later release have given up the format that this one reads, which they may do once all are
 * upgraded. What this node runs would be by an old definition, so its guardian stops it.
 */
export function stayDown(node: ThisNode, reason: string): void {
  const hint = "upgrade paceline on this node; its state directory is kept as it is";
  node.out.push(note("error", "outdated", reason, { hint }));
  node.out.push({ kind: "exit", code: STAY_DOWN, reason, guardMs: 0 });
}

/** What was in force on the word of this node's disk alone is the cluster's definition after all. */
export function confirmDefinition(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  const { cib } = node;
  const { isCurrent } = store;
  if (!definitionNews.isUnconfirmed || !isCurrent || cib.definition === undefined) return;
  // Its own file is to stay as it is: the DC commits it, or a person.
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

/** Votes that do not count for now (last man standing, a dismissed peer) lower what is expected. */
export function votersChanged(
  node: ThisNode,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  definitionNews.haveVotersChanged = true;
  node.events.later(() => publishExcusedVoters(node, store, definitionNews));
}

/** Whose votes these are is read as late as possible: new rules may be on their way to the CIB. */
export function publishExcusedVoters(
  node: ThisNode,
  store: ReplicatedCib,
  definitionNews: DefinitionNews,
): void {
  if (!definitionNews.haveVotersChanged) return;
  definitionNews.haveVotersChanged = false;
  node.events.add("membership", { kind: "excused", nodes: store.excused() });
}
