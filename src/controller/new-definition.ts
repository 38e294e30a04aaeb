import { hasTrait } from "../cib/attribute-traits.ts";
import { compareEpochs } from "../consensus/epoch.ts";
import { note } from "../core/note.ts";
import { configureServices, takeOutServers } from "./balancing/node-services.ts";
import {
  confirmDefinition,
  publishExcusedVoters,
  roleChanged,
  stayDown,
  votersChanged,
} from "./cib-changes.ts";
import { isDc } from "./contracts/node-facts.ts";
import type { NodeMessage } from "./contracts/node-message.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ClusterDefinition } from "./definition/cluster-definition.ts";
import { updateOutdatedPeers } from "./definition/definition-gossip.ts";
import { reconcileMoved } from "./definition/moved-nodes.ts";
import type { ReplicatedCibOutput } from "./definition/replicated-cib.ts";
import { isStateDisputed } from "./definition/state-conflict.ts";
import type { Fencing } from "./fencing/fencing.ts";
import { type BootStarts, noteBootStarts } from "./host/boot-starts.ts";
import { configureChecks } from "./host/host-checks.ts";
import type { NodeParts } from "./node-parts.ts";
import { changeReason, definitionFact, manualChanges } from "./planning/replan-reasons.ts";
import { configureStops } from "./planning/stop-plan.ts";
import { arbitrationSettings } from "./settings/quorum-policy.ts";
import { votingRules } from "./settings/voting-rules.ts";
import type { OrderExecutor } from "./state/order-executor.ts";

/** Carries out the outputs of the replicated CIB. */
export function fromCib(parts: NodeParts, outputs: readonly ReplicatedCibOutput[]): void {
  const { node } = parts;
  readStore(parts);
  for (const output of outputs) {
    switch (output.kind) {
      case "send":
        node.send(output.to, { t: "raft", body: output.body });
        break;
      case "yielded":
        node.send(output.peer, output.records);
        parts.fencing.stale.yielded();
        break;
      case "role":
        roleChanged(node, parts.leadership, parts.definition.store, parts.definition.news, output);
        break;
      case "voters":
        votersChanged(node, parts.definition.store, parts.definition.news);
        break;
      case "cib-changed":
        cibChanged(parts, output);
        break;
      case "proposed":
        node.events.decided(output.id, output.result);
        break;
      case "outdated":
        stayDown(node, output.message);
        break;
      case "left":
        node.events.add("leave", { kind: "handed-over" });
        break;
      default:
        node.out.push(output);
    }
  }
  confirmDefinition(node, parts.definition.active, parts.definition.store, parts.definition.news);
}

/** Passes on the facts about the log that change without an output. */
function readStore(parts: NodeParts): void {
  const { node } = parts;
  const { store, active, news } = parts.definition;
  active.isStateLost = store.lost.isLost;
  if (active.isDisputed !== isStateDisputed(node, store)) {
    active.isDisputed = !active.isDisputed;
    node.out.push({ kind: "changed" });
    node.events.add("coordinator", {
      kind: "replan",
      reason: "the nodes' histories were compared",
    });
  }
  const awaited = JSON.stringify(store.awaited());
  if (awaited !== news.awaited) votersChanged(node, store, news);
  news.awaited = awaited;
  if (compareEpochs(news.epoch, store.epoch) !== "same") {
    active.forgetHeard();
    news.isUnconfirmed = true;
  }
  news.epoch = store.epoch;
}

/** Handles an applied command: distributes a new definition to the parts and requests a new plan. */
function cibChanged(
  parts: NodeParts,
  { before, command, isLate }: Extract<ReplicatedCibOutput, { kind: "cib-changed" }>,
): void {
  const { node } = parts;
  const { changed, notes } = parts.definition.active.update(node.cib);
  node.out.push(...notes, { kind: "changed" });
  const version = node.cib.definition;
  if (changed && version !== undefined) {
    const { isCurrent } = parts.definition.store;
    parts.definition.news.isUnconfirmed = !isCurrent;
    reconcileMoved(
      node,
      parts.definition.active,
      parts.definition.store,
      parts.host.addresses.state,
    );
    node.out.push({
      kind: "definition",
      text: version.text,
      definition: node.definition,
      version: version.version,
      isCurrent,
    });
    definitionChanged(
      node,
      parts.definition,
      parts.planning.executor,
      parts.fencing,
      parts.host.boots,
    );
    updateOutdatedPeers(node, parts.peers.membership, parts.definition.news);
  }
  if (command?.kind === "record-fencing")
    parts.fencing.fencedPeers.recorded(command.record, isLate);
  parts.fencing.departures.update();
  takeOutServers(node);
  if (isDc(node)) {
    for (const { note: line, fact } of manualChanges(before, command, node.wall())) {
      node.out.push(line);
      node.incidents.byHand(fact, node.wall());
    }
    if (changed && version !== undefined) {
      node.incidents.byHand(definitionFact(version), node.wall());
    }
  }
  // Bookkeeping aborts no transition. An idle DC plans nevertheless, since a record may change the plan.
  const isBookkeeping =
    command?.kind === "nothing" ||
    (command?.kind === "set-attribute" && !hasTrait("permanent", command.name, "replans")) ||
    (command?.kind === "remove-overrides" && command.ids.length === 0);
  if (isBookkeeping && parts.planning.coordinator.runner.isWalking) return;
  node.events.add("coordinator", { kind: "replan", reason: changeReason(command) });
}

/** Reconfigures all parts for a new definition. */
export function definitionChanged(
  node: ThisNode,
  definition: ClusterDefinition,
  executor: OrderExecutor,
  fencing: Fencing,
  boots: BootStarts,
): void {
  const { nodes, quorum } = node.definition;
  const config = definition.active.messagingConfig(node.self);
  node.out.push({ kind: "messaging", command: { kind: "configure", config } });
  configureChecks(node);
  configureStops(node);
  configureServices(node);
  noteBootStarts(node, executor, boots);
  node.events.add("cib", { kind: "rules", rules: votingRules(node.definition) });
  node.events.later(() => {
    publishExcusedVoters(node, definition.store, definition.news);
    node.events.add("membership", { kind: "rules", nodes, quorum });
  });
  const settings = arbitrationSettings(node.definition);
  node.events.add("arbitration", { kind: "settings", settings });
  fencing.agents.configure();
}

/** A peer knows a newer committed definition: this node uses it until it hears from a DC. */
export function adoptPeerDefinition(
  parts: NodeParts,
  from: string,
  { version, text, epoch = "" }: Extract<NodeMessage, { t: "definition" }>,
): void {
  const { node } = parts;
  const order = compareEpochs(parts.definition.store.epoch, epoch);
  if (order === "newer" || order === "conflict") return;
  const known = node.cib.definition?.version;
  if (version <= (known ?? 0) || !parts.definition.active.hear(version, text)) return;
  const before = known === undefined ? "its file" : `definition ${known}`;
  const message = `${from} uses definition ${version}, which this node has missed: switching to it from ${before}`;
  node.out.push(note("info", "definition-heard", message, { version, from }));
  reconcileMoved(node, parts.definition.active, parts.definition.store, parts.host.addresses.state);
  definitionChanged(
    node,
    parts.definition,
    parts.planning.executor,
    parts.fencing,
    parts.host.boots,
  );
}
