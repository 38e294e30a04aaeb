import { RECORDS } from "../cib/records.ts";
import { note } from "../core/note.ts";
import { spanText } from "../core/span-text.ts";
import type { Millis } from "../core/units.ts";
import { loggedFact } from "../model/text/timeline-words.ts";
import { quickness } from "../policy/quick-resources.ts";
import { isDc, isQuorate } from "./contracts/node-facts.ts";
import type { Silence, ThisNode } from "./contracts/this-node.ts";
import { listeningMs } from "./definition/listening.ts";
import { listenMs } from "./fencing/stale-copies.ts";
import { isSpared } from "./grace/silences.ts";
import type { NodeParts } from "./node-parts.ts";
import { nodesStillReleasing } from "./peers/release-time.ts";
import { awaitsRestart } from "./peers/restart-grace.ts";
import { isQuorateWithout } from "./planning/what-if-plans.ts";
import { watchdogWait } from "./settings/fencer-settings.ts";

/** Applies the rules of the grace period (`grace/grace.ts`). Called at the end of each step. */
export function settleGrace(parts: NodeParts): void {
  const { node, grace, peers } = parts;
  const { status } = parts.planning.coordinator;
  const graceMs = grace.agreement.ownGraceMs(node);
  grace.settledAt = node.now;
  settleOwnGrace(parts, graceMs);
  settleGuardian(parts, graceMs);
  if (grace.hasChanged("tolerance", graceMs, 0)) {
    node.events.add("membership", { kind: "tolerate", ms: graceMs });
  }
  if (isDc(node)) grace.agreement.record(node, peers.membership);
  else grace.unaffected.reset();
  grace.flapping.expel(node, status, (name) =>
    isQuorateWithout(node, parts.definition.store, status, name),
  );
  const waits = grace.waits(node, status);
  const judged = waits.silent.filter(({ name }) => isResponsibleFor(parts, name));
  const yielded = grace.silences
    .all()
    .filter(({ name }) => parts.fencing.turns.isYielding(node, name));
  grace.proof.settle(node, parts.fencing, [
    ...judged.filter((each) => isSpared(node, each)),
    ...yielded,
  ]);
  for (const silence of judged) reportLoss(node, silence);
  noteReleaseWait(parts);
}

/** Tells the timeline which unfenced nodes are being given time to stop their resources. */
export function noteReleaseWait({ node, grace, peers, planning }: NodeParts): void {
  if (!isDc(node) || node.definition.choices.fencingEnabled) return;
  const { status } = planning.coordinator;
  const lost = grace.waits(node, status).silent.filter((each) => !isSpared(node, each));
  const nodes =
    lost.length > 0
      ? lost.map(({ name }) => name)
      : nodesStillReleasing(node, peers.takeovers, status);
  node.incidents.awaitsRelease(nodes, node.wall());
}

/** Whether this node will fence that peer, or recover its resources, once it is lost. */
export function isResponsibleFor({ node, peers }: NodeParts, name: string): boolean {
  if (node.by === undefined || peers.restarts.awaited.has(name)) return false;
  return isDc(node) || node.view?.quorum.needsDismissal.includes(name) === true;
}

/** This node's grace is running, and not because of its own goodbye or a peer's announced restart. */
export function isCutOff({ node, grace, peers, leadership }: NodeParts): boolean {
  if (leadership.leave.saidGoodbye) return false;
  return grace.ownUntil(node) !== undefined && !awaitsRestart(peers.restarts);
}

function settleOwnGrace(parts: NodeParts, graceMs: Millis): void {
  const { node, grace } = parts;
  const { executor } = parts.planning;
  const ms = isQuorate(node) && executor.servesDc ? grace.own.renew(node) : undefined;
  if (ms !== undefined && ms < graceMs) {
    const values = { node: node.self, ms: Math.round(ms), graceMs };
    const told = loggedFact("warn", "interruption", { code: "INTERRUPTION", ...values }, values);
    node.out.push(told.note);
    node.incidents.witnessed(told.fact, node.wall(), { node: node.self });
  }
  const until = grace.ownUntil(node);
  if (grace.hasChanged("cut off", isCutOff(parts), false) && isCutOff(parts)) {
    const message = `no quorum: resources that are not quick keep running for ${spanText(until! - node.now)} (grace-period)`;
    node.out.push(note("warn", "grace-begun", message));
  }
  const isOver =
    graceMs > 0 && !isQuorate(node) && until === undefined && executor.activeResources().length > 0;
  node.records.publish(RECORDS.graceOver, isOver);
}

function settleGuardian(parts: NodeParts, graceMs: Millis): void {
  const { node, grace } = parts;
  const { definition } = node;
  // Without a renewed grace, a part of it may be used up already.
  const ownMs = grace.own.since === undefined ? graceMs : 0;
  const { fencingEnabled, isObserving } = definition.choices;
  const staleMs = parts.fencing.stale.guardianHoldMs(definition);
  const whileStoppedMs = Math.max(ownMs, staleMs);
  const isNewState = grace.hasChanged(
    "guardian",
    `${staleMs} ${whileStoppedMs} ${isCutOff(parts)}`,
    "0 0 false",
  );
  const isNewDefinition = grace.hasChanged("definition", definition);
  const { kept, coordinator, executor } = parts.planning;
  kept.record(node, coordinator);
  // A daemon replays older records when it starts.
  const isNewRecord = parts.definition.store.isCurrent && kept.follow(node);
  // Another manager's resources are kept even before there is a DC to record them.
  const observed = isObserving && executor.activeResources();
  const isNewList = grace.hasChanged("observed", observed?.join() ?? "", "") || isNewRecord;
  if (!isNewState && !isNewList && !(isNewDefinition && (graceMs > 0 || fencingEnabled))) return;
  // A new daemon listens before it stops anything. A watchdog keeps its own deadline.
  const spareMs = whileStoppedMs - listeningMs(definition.messaging.advertIntervalMs);
  const afterCrashMs = Math.max(staleMs, watchdogWait(definition) > 0 ? 0 : spareMs);
  const resources = [...quickness(definition).waiting.keys()];
  node.out.push({
    kind: "guard-hold",
    hold: {
      resources,
      afterCrashMs,
      whileStoppedMs,
      ...(fencingEnabled && { afterPauseMs: listenMs(definition) }),
      isCutOff: staleMs === 0 && isCutOff(parts),
      kept: observed ?? kept.list,
    },
  });
}

function reportLoss(node: ThisNode, silence: Silence): void {
  if (silence.isReported || silence.incarnation === undefined || isSpared(node, silence)) return;
  silence.isReported = true;
  const values = {
    node: silence.name,
    silentMs: Math.round(node.now - silence.since),
    isOff: silence.isOff,
  };
  const told = loggedFact("warn", "grace-over", { code: "GRACE_OVER", ...values }, values);
  const entry = node.incidents.timeline.step(node.wall(), "detection", told.fact, {
    node: silence.name,
  });
  node.out.push(told.note, { kind: "timeline", entry }, { kind: "changed" });
}
