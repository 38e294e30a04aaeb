import type { Machine, Tick } from "../core/machine.ts";
import { earliest } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import type { View } from "../membership/view.ts";
import type { StartedResource } from "../model/agents/operation.ts";
import type { Cib } from "../model/cluster/cib.ts";
import type { MessagingConfig } from "../model/cluster/peer.ts";
import type { StatusWarning } from "../model/reports/status-report.ts";
import { configureServices } from "./balancing/node-services.ts";
import type { MachineInputs } from "./contracts/machine-inputs.ts";
import { coordinatorOf } from "./contracts/node-facts.ts";
import type { NodeInput, NodeOutput } from "./contracts/node-io.ts";
import type { Coordination } from "./contracts/node-message.ts";
import type { NodeOptions } from "./contracts/node-start.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import { settleDcRole, wantedCoordination } from "./coordinator-role.ts";
import { alternateAddresses, nextAddressSwitch, settleMoved } from "./definition/moved-nodes.ts";
import { tickFencing } from "./fencing/cluster-fencing.ts";
import { settleUnfencing } from "./fencing/node-unfencing.ts";
import { settleOwnWatchdog } from "./fencing/own-watchdog.ts";
import { settleReturns } from "./fencing/returned-nodes.ts";
import { settleFencing } from "./fencing/settle-fencing.ts";
import { nextWatchdogDeadline, settleWatchdogs } from "./fencing/watchdog-fencing.ts";
import { HOLD_RULES } from "./hold-list.ts";
import { settleAddresses } from "./host/host-addresses.ts";
import { configureChecks } from "./host/host-checks.ts";
import { settleAttachment } from "./leadership/coordinator-link.ts";
import { receive } from "./message-dispatch.ts";
import { NodeParts } from "./node-parts.ts";
import { endCutOff } from "./peers/cut-off.ts";
import { nameConflictWarning } from "./peers/duplicate-name.ts";
import { settleTrust, tickTrust } from "./peers/node-trust.ts";
import { awaitsLost } from "./peers/planning-gate.ts";
import { settleArbitration } from "./peers/tie-breaker-input.ts";
import { tickDrills } from "./planning/drill-schedule.ts";
import { configureStops } from "./planning/stop-plan.ts";
import { keepTimelineAtExit } from "./reports/timeline-rules.ts";
import { makeRequests } from "./request-ports.ts";
import { type HealthQuestion, resourceHealth } from "./resource-health.ts";
import { ownShare } from "./settings/fencing-priority.ts";
import { settleAddressRights } from "./settle-address-rights.ts";
import { settleGrace } from "./settle-grace.ts";
import { beginFirstStart, beginRemainingStarts } from "./standing/begun-starts.ts";
import { askForLease, mayActAlone } from "./standing/held-orders.ts";
import { settleIssued } from "./standing/issued-orders.ts";
import { takeEvent } from "./take-event.ts";
import { takeInput } from "./take-input.ts";
import { fenceForQuorum } from "./wanted-fencings.ts";
import { reconcileHealth } from "./watch-health.ts";

export type { NodeOptions };

/** A tick is this late only if it is queued behind other inputs. */
const OVERDUE_MS = 250;

export interface NodeBelief {
  readonly term: number;
  /** Elected in this term, and ready to act. */
  readonly leads: boolean;
  readonly coordinates: Coordination | undefined;
  readonly follows: string | undefined;
  readonly view: View | undefined;
  readonly cib: Cib;
  readonly epoch: string;
  /** The CIB has caught up since the start. Earlier changes may be replays from the log. */
  readonly isCibCurrent: boolean;
  /** This node is the coordinator and has nothing left to do. */
  readonly settled: boolean;
}

/**
 * The root machine of a node. It routes each input to the responsible part, then updates the
 * coordinator role, delivers the node's messages to itself and refreshes the advertisement.
 */
export class NodeMachine implements Machine<NodeInput, NodeOutput> {
  readonly #parts: NodeParts;
  readonly #remembered: readonly StartedResource[];
  #started = false;
  /** Events were processed since the last `#settle`. */
  #isUnsettled = false;
  /** The number of events processed in this step. */
  #taken = 0;
  /** Cached until the next step. */
  #deadline: Instant | undefined;

  constructor(options: NodeOptions) {
    this.#parts = new NodeParts(options, makeRequests, HOLD_RULES);
    this.#remembered = options.remembered ?? [];
  }

  /** The initial messaging configuration. Changes follow as `configure` commands. */
  messagingConfig(): MessagingConfig {
    return this.#parts.definition.active.messagingConfig(this.#parts.node.self);
  }

  /** Returns this node's view of the cluster, for simulations and tests only. */
  observe(): NodeBelief {
    const parts = this.#parts;
    const { node } = parts;
    return {
      term: node.election.term,
      leads: node.election.leads && node.election.ready,
      coordinates: node.by,
      follows: coordinatorOf(node),
      view: node.view,
      cib: node.cib,
      epoch: parts.definition.store.epoch,
      isCibCurrent: parts.definition.store.isCurrent,
      settled: parts.planning.coordinator.settled,
    };
  }

  /** Transient attributes of this node. */
  attributes(): Readonly<Record<string, string>> {
    return this.#parts.planning.executor.attributes();
  }

  /** The problems that the DC cannot find itself. */
  localWarnings(): StatusWarning[] {
    const { node, peers } = this.#parts;
    const conflict = node.by === undefined && nameConflictWarning(node, peers.links);
    return conflict ? [conflict] : [];
  }

  /** The reasons why this node should get no clients of a resource; undefined if it is unknown. */
  resourceHealth(question: HealthQuestion): string[] | undefined {
    return resourceHealth(this.#parts, question);
  }

  nextDeadline(): Instant | undefined {
    // Advertise at once: peers may have to update this node before it acts alone.
    if (!this.#started) return this.#parts.node.now;
    this.#deadline ??= this.#earliestDeadline();
    return Number.isFinite(this.#deadline) ? this.#deadline : undefined;
  }

  /** Returns infinity if there is no deadline. */
  #earliestDeadline(): Instant {
    const parts = this.#parts;
    const { node } = parts;
    const first = earliest([
      parts.peers.nextDeadline(node),
      parts.admission.nextDeadline(),
      parts.leadership.nextDeadline(),
      parts.definition.nextDeadline(parts.peers.listening),
      parts.planning.nextDeadline(node),
      parts.fencing.nextDeadline(),
      parts.takeover.nextDeadline(),
      parts.grace.nextDeadline(node),
      parts.standing.nextDeadline(node, parts.planning.coordinator),
      nextWatchdogDeadline(node, parts.fencing),
      parts.holds.nextDeadline(),
      parts.retries.nextDeadline(),
      parts.requests.nextDeadline(),
      parts.reports.sharing.nextDeadline(),
      parts.reports.outages.nextDeadline(),
      parts.host.nextDeadline(),
      parts.balancing.nextDeadline(),
    ]);
    return first ?? Number.POSITIVE_INFINITY;
  }

  step(now: Instant, input: NodeInput): readonly NodeOutput[] {
    const parts = this.#parts;
    const { node } = parts;
    node.now = now;
    node.out = [];
    parts.fencing.stale.paused(node, now - (this.#deadline ?? now), "main thread");
    this.#deadline = undefined;
    this.#taken = 0;
    if (!this.#started) this.#start();
    if (parts.standing.begun.rest !== undefined) this.#finishStep();
    if (input.kind === "tick") this.#tick(input);
    else takeInput(this.#parts, input);
    this.#takeEvents();
    // A clock reading precedes every other input and has no effect by itself.
    if (input.kind === "clock") return node.out;
    const { store, active: activeDefinition } = parts.definition;
    // A tick may wait for seconds behind answers, and followers replace a leader that is silent.
    if (node.election.leads && (store.nextDeadline() ?? now) < now - OVERDUE_MS) {
      this.#dispatch("cib", { kind: "tick" });
    }
    if (isIdleAdvert(node, input, this.#taken)) {
      this.#advertise();
      return node.out;
    }
    const { executor } = parts.planning;
    const { addresses } = parts.host;
    const { listening } = parts.peers;
    settleAddresses(node, activeDefinition, executor, addresses, input);
    if (input.kind === "network") settleMoved(node, activeDefinition, store, addresses.state);
    const turn = nextAddressSwitch(listening, activeDefinition) ?? Number.POSITIVE_INFINITY;
    if (now >= turn) alternateAddresses(node, listening, activeDefinition, store);
    if (parts.standing.held.due !== undefined) this.#standingOrders();
    // Clients are waiting for the first start, so defer the rest to the next step, which is due at
    // once.
    if (parts.standing.begun.rest === undefined) this.#finishStep();
    return node.out;
  }

  #finishStep(): void {
    const parts = this.#parts;
    const { node } = parts;
    const { executor, coordinator } = parts.planning;
    const activeDefinition = parts.definition.active;
    const { trust } = parts.peers;
    beginRemainingStarts(node, executor, parts.standing.begun);
    this.#settle();
    this.#isUnsettled = false;
    settleFencing(node, parts.fencing, coordinator.plan);
    this.#takeEvents();
    parts.peers.releases.record(node);
    parts.admission.reconcile(node, parts.peers, parts.planning);
    parts.admission.waiting.learnIncarnations();
    this.#takeEvents();
    parts.requests.watcher.reconcile(node);
    parts.takeover.settle(node, parts.definition.store, coordinator.status, parts.fencing);
    parts.peers.shares.settle(node, coordinator.plan);
    parts.planning.witnesses.reconcile(node, coordinator);
    parts.planning.sites.reconcile(node, coordinator);
    settleReturns(node, executor, parts.fencing);
    parts.blocks.settle(coordinator.plan, coordinator.runner.isIdle && !coordinator.settled);
    settleGrace(parts);
    settleAddressRights(parts);
    this.#takeEvents();
    settleOwnWatchdog(node, executor, parts.fencing, {
      isAwaited: parts.orders.has("WATCHDOG"),
      havePeersLeft: parts.grace.own.havePeersLeft,
      isStuckOutside: parts.peers.ownReport.isStuck && node.view?.isWaiting === true,
    });
    settleWatchdogs(node, coordinator.status, parts.fencing);
    this.#takeEvents();
    settleUnfencing(node, activeDefinition, executor, parts.fencing);
    this.#takeEvents();
    parts.definition.offline.reconcile(node, coordinator.status, parts.definition.active.moved);
    settleTrust(node, trust, coordinator.status);
    this.#takeEvents();
    parts.holds.reconcile();
    this.#takeEvents();
    askForLease(node, executor, parts.standing.held);
    settleIssued(node, parts.peers, coordinator, parts.standing.issued);
    this.#takeEvents();
    reconcileHealth(parts);
    this.#takeEvents();
    parts.orders.reconcile();
    this.#takeEvents();
    if (this.#isUnsettled || node.toSelf.length > 0) this.#settle();
    this.#advertise();
    const exitAt = node.out.findIndex(({ kind }) => kind === "exit");
    if (exitAt < 0) return;
    const rest = node.out.splice(exitAt);
    this.#dispatch("selfFence", { kind: "exit" });
    node.out.push(...rest);
    keepTimelineAtExit(node, parts.reports.sharing);
  }

  /** Processes events until the queue is empty. */
  #takeEvents(): void {
    const { events } = this.#parts.node;
    for (let event = events.next(); event !== undefined; event = events.next()) {
      // The watchdog is updated in every step, which does not affect the other parts.
      this.#isUnsettled ||= event.to !== "selfFence";
      this.#taken += 1;
      takeEvent(this.#parts, event);
    }
  }

  #dispatch<To extends keyof MachineInputs>(to: To, input: MachineInputs[To]): void {
    this.#parts.node.events.add(to, input);
    this.#takeEvents();
  }

  #start(): void {
    this.#started = true;
    const { node } = this.#parts;
    this.#dispatch("membership", { kind: "tick" });
    this.#dispatch("arbitration", { kind: "tick" });
    this.#dispatch("cib", { kind: "tick" });
    configureChecks(node);
    configureStops(node);
    configureServices(node);
    const resources = this.#remembered;
    node.events.add("lrm", { kind: "remembered", resources });
  }

  #tick(tick: Tick): void {
    const parts = this.#parts;
    const { node } = parts;
    this.#dispatch("membership", tick);
    this.#dispatch("cib", { kind: "tick" });
    this.#dispatch("lrm", { kind: "tick" });
    this.#dispatch("checks", { kind: "tick" });
    this.#dispatch("balancer", { kind: "tick" });
    parts.standing.begun.justAt = undefined;
    parts.peers.takeovers.expire(node.now);
    endCutOff(node, parts.peers.cutOff);
    tickDrills(node, parts.planning.drills);
    parts.planning.coordinator.setWall(node.wall());
    this.#dispatch("coordinator", { kind: "tick" });
    this.#dispatch("questions", { kind: "tick" });
    this.#dispatch("failing", { kind: "tick" });
    this.#dispatch("retries", { kind: "tick" });
    tickFencing(node, parts.planning.coordinator.status, parts.fencing);
    tickTrust(node, parts.peers.trust, parts.planning.executor);
    this.#dispatch("selfFence", { kind: "tick" });
    this.#dispatch("restarts", { kind: "tick" });
    this.#dispatch("calm", { kind: "tick" });
    this.#dispatch("arbitration", { kind: "tick" });
    this.#dispatch("requests", { kind: "tick" });
    this.#dispatch("router", { kind: "tick" });
    this.#dispatch("leave", { kind: "tick" });
    this.#dispatch("sharing", { kind: "tick" });
  }

  /** Processes events, role changes and messages to this node until none are left. */
  #settle(): void {
    const parts = this.#parts;
    const { node } = parts;
    this.#takeEvents();
    this.#dcChanges();
    for (let next = node.toSelf.shift(); next !== undefined; next = node.toSelf.shift()) {
      receive(parts, node.self, next);
      this.#takeEvents();
      this.#dcChanges();
    }
    settleAttachment(node, parts.leadership.attachment, parts.planning.executor, parts);
    this.#takeEvents();
    if (parts.planning.coordinator.settled && parts.requests.handler.isWaitedFor) {
      this.#dispatch("requests", { kind: "settled" });
    }
    parts.reports.sharing.observe(node.now);
  }

  #standingOrders(): void {
    const parts = this.#parts;
    const { node, peers } = parts;
    this.#takeEvents();
    settleArbitration(node, peers.arbitration, peers.followed, parts.definition.store);
    this.#takeEvents();
    obeyStandingOrders(parts);
    this.#takeEvents();
  }

  #dcChanges(): void {
    const parts = this.#parts;
    const { node, peers, fencing } = parts;
    const activeDefinition = parts.definition.active;
    const { coordinator, executor } = parts.planning;
    this.#standingOrders();
    beginRemainingStarts(node, executor, parts.standing.begun);
    this.#takeEvents();
    const { hasChanged, lost } = peers.viewNews;
    peers.viewNews = { hasChanged: false, lost: [] };
    for (const name of lost) this.#dispatch("router", { kind: "node-lost", node: name });
    if (hasChanged) parts.reports.sharing.viewChanged(node.now, node.members());
    const { links, listening } = peers;
    const wanted = wantedCoordination(node, links, listening, parts.leadership, executor);
    const facts = { wanted, lost: hasChanged ? lost : undefined };
    settleDcRole(node, activeDefinition, coordinator, fencing, facts);
    if (wanted?.acting === true) {
      node.events.later(() => fenceForQuorum(parts));
    }
    this.#takeEvents();
  }

  #advertise(): void {
    const parts = this.#parts;
    const { node } = parts;
    const body = parts.peers.advert.write({
      dc: coordinatorOf(node) ?? "",
      term: Math.max(node.election.term, parts.planning.executor.term),
      definitionVersion: node.cib.definition?.version ?? 0,
      active: parts.planning.executor.activeResources(),
      load: parts.planning.executor.load(),
      share: () => ownShare(node.definition, parts.planning.executor.leftActive()),
      report: parts.peers.ownReport.advertised(node),
    });
    if (body !== undefined) {
      node.out.push({ kind: "messaging", command: { kind: "advertise", body } });
    }
  }
}

/**
 * Whether an advertisement reached only the membership and had no effect. Each peer sends one per
 * loss.
 */
function isIdleAdvert({ out }: ThisNode, input: NodeInput, events: number): boolean {
  return (
    input.kind === "peer" && input.event.kind === "peer-advert" && events === 1 && out.length === 0
  );
}

/**
 * Carries out due standing orders before the DC can revoke them or this node becomes the
 * coordinator.
 */
function obeyStandingOrders({
  node,
  peers,
  planning,
  standing,
  leadership,
  definition,
}: NodeParts): void {
  const { held, begun } = standing;
  if (held.due === undefined) return;
  const isCurrent = held.isCurrent(node.now, node.cib.index, planning.executor.revision);
  // Under any no-quorum-policy, a node that another member still hears is not declared down.
  const isHeard = node.view?.elsewhere.includes(held.due.lost) === true;
  if (!isCurrent || !mayActAlone(node, peers, leadership.leave, definition.active)) held.drop();
  else if (!isHeard && !awaitsLost(node, peers, planning.coordinator.status)) {
    beginFirstStart(node, planning.executor, begun, held.take()!, peers.lastContacts);
  }
}
