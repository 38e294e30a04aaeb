import type { Tick } from "../core/machine.ts";
import { earliest } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import { ProbeMarks } from "./admission/probe-marks.ts";
import type { MachineInputs } from "./contracts/machine-inputs.ts";
import type { NodeOptions } from "./contracts/node-start.ts";
import type { Part } from "./contracts/part.ts";
import { CoordinatorRole } from "./coordinator-role.ts";
import { AddressTurns } from "./definition/moved-nodes.ts";
import { OfflineSettings } from "./definition/offline-settings.ts";
import { ExitSequence } from "./exit-sequence.ts";
import { FencingOrder } from "./fencing/fencing-order.ts";
import { FirstChecks } from "./host/first-checks.ts";
import { isAtRest } from "./member-work.ts";
import type { NodeParts } from "./node-parts.ts";
import { ServedShares } from "./peers/claim-delay.ts";
import { DrillSchedule } from "./planning/drill-schedule.ts";
import { LossForesight } from "./planning/loss-foresight.ts";
import { SiteMemory } from "./planning/site-memory.ts";
import { WitnessDrain } from "./planning/witness-drain.ts";
import { ChangeWatcher } from "./revert/change-watcher.ts";
import { GuardianHold } from "./silence/guardian-hold.ts";
import { OwnGraceWatch } from "./silence/own-grace-watch.ts";
import { SilentPeers } from "./silence/silent-peers.ts";
import { HealthWatch } from "./watch-health.ts";

/** The machines that take a tick. */
type Ticked = {
  [To in keyof MachineInputs]: Tick extends MachineInputs[To] ? To : never;
}[keyof MachineInputs];

type Row = (parts: NodeParts, options: NodeOptions) => Part;

/**
 * All parts of a node, in the order in which they are ticked and reconciled.
 *
 * The events that a part queues are processed before the next part runs, so a part sees the effects of all rows above
 * it. Put a new part below those whose results it reads. A comment gives the reason where a position matters.
 */
export const PART_TABLE: readonly Row[] = [
  // The view and the CIB are the facts that all other parts read.
  machine("membership", ({ peers }) => [peers.membership, peers.listening]),
  machine("cib", ({ definition }) => [definition.store]),
  machine("lrm", ({ planning }) => [planning.executor]),
  machine("checks", ({ host }) => [host.checks]),
  machine("balancer", ({ balancing }) => [balancing]),
  ({ node, host, balancing }) => new FirstChecks(node, [host.checks, balancing]),
  ({ host }) => host.addresses,
  ({ node, peers, definition }) => new AddressTurns(node, peers.listening, definition),

  // Waits expire before the coordinator plans.
  ({ peers }) => peers.releaseWaits,
  ({ peers }) => peers.reunions,
  ({ peers }) => peers.lostQuorum,
  ({ peers }) => peers.cutOff,
  ({ node }, { timeZone }) => new DrillSchedule(node, timeZone),
  machine("coordinator", ({ planning }) => [planning.coordinator]),
  machine("questions", ({ planning }) => [planning.questions]),
  machine("failing", ({ requests }) => [requests.failing]),
  machine("retries", ({ retries }) => [retries]),

  // The parts below read the role of this node, its plan and the collected status.
  (parts) => new CoordinatorRole(parts),

  ({ fencing }) => fencing.results,
  ({ fencing }) => fencing.departures,
  ({ fencing }) => fencing.requests,
  ({ fencing }) => fencing.handover,
  ({ fencing }) => fencing.fencedPeers,
  machine("fencer", ({ fencing }) => [fencing.fencer]),
  ({ fencing }) => fencing.liveness,
  ({ fencing }) => fencing.calls,
  ({ fencing }) => fencing.delegated,
  ({ fencing }) => fencing.turns,
  // An operator's fencing waits for the turns.
  ({ fencing }) => fencing.manualTurns,
  ({ node, planning }) => new FencingOrder(node, planning.coordinator),
  ({ fencing }) => fencing.offTimes,
  ({ fencing }) => fencing.trust,
  ({ fencing }) => fencing.reboots,
  ({ fencing }) => fencing.checks,
  ({ fencing }) => fencing.failures,

  ({ peers }) => peers.versions,
  ({ node, planning }) => new ProbeMarks(node, planning.coordinator),
  // Admission needs the versions of all nodes, and reports this node's mark.
  ({ admission }) => admission,
  (parts) => new ChangeWatcher(parts.node, () => isAtRest(parts)),
  ({ takeover }) => takeover,
  ({ node, planning }) => new ServedShares(node, planning.coordinator),
  ({ node, planning }) => new WitnessDrain(node, planning.coordinator),
  ({ node, planning }) => new SiteMemory(node, planning.coordinator),
  ({ fencing }) => fencing.overlaps,
  ({ fencing }) => fencing.returned,
  ({ fencing }) => fencing.stale,
  ({ blocks }) => blocks,

  // Whether this node counts as off, and whether its grace period runs, decide what it may keep: its resources if the
  // daemon dies, its addresses, and its power.
  (parts) => new OwnGraceWatch(parts),
  (parts) => new GuardianHold(parts),
  (parts) => new SilentPeers(parts),
  ({ host }) => host.rights,
  ({ fencing }) => fencing.watchdog,

  ({ fencing }) => fencing.agents,
  ({ fencing }) => fencing.watchdogWaits,
  ({ fencing }) => fencing.unfencing,
  ({ node, planning, definition }, { offline = {} }) =>
    new OfflineSettings(node, planning.coordinator.status, definition.active, offline),
  ({ peers }) => peers.trust,

  // Any part above may have ended a hold, also by a report that this node has sent to itself.
  ownMessages,
  ({ holds }) => holds,
  // It only observes the result.
  (parts) => new HealthWatch(parts),
  // A start may have been waiting for the watchdog.
  ({ holds }) => holds.orders,

  machine("restarts", ({ peers }) => [peers.restarts]),
  machine("calm", ({ leadership }) => [leadership.dcChoice]),
  machine("arbitration", ({ peers }) => [peers.arbitration]),
  machine("requests", ({ requests }) => [requests.handler]),
  machine("router", ({ requests }) => [requests.router]),
  machine("leave", ({ leadership }) => [leadership.leave]),
  machine("sharing", ({ reports }) => [reports.sharing]),

  // The parts above may have changed the view, or sent messages to this node.
  (parts) => new CoordinatorRole(parts),
  // The last answer may be this node's own.
  ({ requests }) => requests.cleanups,
  // It waits for the cluster to settle, which any row above may have caused.
  ({ node, definition, planning }) =>
    new LossForesight(node, definition.store, planning.coordinator),
  // Peers see only the final state of a step.
  ({ peers }) => peers.advertiser,
  (parts) => new ExitSequence(parts),
];

/** The row that delivers this node's messages to itself, if there are any. */
function ownMessages(parts: NodeParts): Part {
  const role = new CoordinatorRole(parts);
  return {
    reconcile: () => {
      if (parts.node.toSelf.length > 0) role.reconcile();
    },
  };
}

/** The row of a state machine. It is stepped only through events (`take-event.ts`), so its tick is one too. */
function machine(
  to: Ticked,
  timersOf: (parts: NodeParts) => { nextDeadline(): Instant | undefined }[],
): Row {
  return (parts) => {
    const timers = timersOf(parts);
    return {
      tick: (tick) => parts.node.events.add(to, tick),
      nextDeadline: () => earliest(timers.map((each) => each.nextDeadline())),
    };
  };
}
