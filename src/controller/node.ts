import type { Machine, Tick } from "../core/machine.ts";
import type { Instant } from "../core/units.ts";
import type { View } from "../membership/view.ts";
import type { StartedResource } from "../model/agents/operation.ts";
import type { Cib } from "../model/cluster/cib.ts";
import type { MessagingConfig } from "../model/cluster/peer.ts";
import type { StatusWarning } from "../model/reports/status-report.ts";
import { configureServices } from "./balancing/node-services.ts";
import { coordinatorOf, isQuorate } from "./contracts/node-facts.ts";
import type { NodeInput, NodeOutput } from "./contracts/node-io.ts";
import type { Coordination } from "./contracts/node-message.ts";
import type { NodeOptions } from "./contracts/node-start.ts";
import type { Part } from "./contracts/part.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import { HOLD_RULES } from "./hold-list.ts";
import { configureChecks } from "./host/host-checks.ts";
import { NodeParts } from "./node-parts.ts";
import { PART_TABLE } from "./part-table.ts";
import { nameConflictWarning } from "./peers/duplicate-name.ts";
import { configureStops } from "./planning/stop-plan.ts";
import { makeRequests } from "./request-ports.ts";
import { type HealthQuestion, resourceHealth } from "./resource-health.ts";
import { takeEvents } from "./take-event.ts";
import { takeInput } from "./take-input.ts";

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
 * The root machine of a node. It routes each input to the responsible part, and then lets all parts compare their
 * state with the facts, in the order of `part-table.ts`.
 */
export class NodeMachine implements Machine<NodeInput, NodeOutput> {
  readonly #parts: NodeParts;
  /** The rows of the table that have each method. */
  readonly #ticked: readonly Part[];
  readonly #reconciled: readonly Part[];
  readonly #timed: readonly Part[];
  readonly #remembered: readonly StartedResource[];
  #started = false;
  /** Cached until the next step. */
  #deadline: Instant | undefined;

  constructor(options: NodeOptions) {
    this.#parts = new NodeParts(options, makeRequests, HOLD_RULES);
    const table = PART_TABLE.map((row) => row(this.#parts, options));
    this.#ticked = table.filter((part) => "tick" in part);
    this.#reconciled = table.filter((part) => "reconcile" in part);
    this.#timed = table.filter((part) => "nextDeadline" in part);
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
    let first = Number.POSITIVE_INFINITY;
    for (const part of this.#timed) first = Math.min(first, part.nextDeadline?.() ?? first);
    return first;
  }

  step(now: Instant, input: NodeInput): readonly NodeOutput[] {
    const parts = this.#parts;
    const { node } = parts;
    node.now = now;
    node.out = [];
    parts.fencing.stale.paused(now - (this.#deadline ?? now), "main thread");
    this.#deadline = undefined;
    if (!this.#started) this.#start();
    if (input.kind === "tick") this.#tick(input);
    else takeInput(parts, input);
    const events = takeEvents(parts);
    // A clock reading precedes every other input and has no effect by itself.
    if (input.kind === "clock") return node.out;
    // A tick may wait for seconds behind answers, and followers replace a leader that is silent.
    if (node.election.leads && (parts.definition.store.nextDeadline() ?? now) < now - OVERDUE_MS) {
      this.#dispatch("cib");
    } else if (isIdleAdvert(node, input, events)) {
      parts.peers.advertiser.reconcile();
      return node.out;
    }
    this.#reconcile();
    return node.out;
  }

  /** Reconciles all parts once more, for simulations only. This must have no effect. */
  reconcileAgain(): readonly NodeOutput[] {
    this.#parts.node.out = [];
    this.#deadline = undefined;
    this.#reconcile();
    return this.#parts.node.out;
  }

  #tick(tick: Tick): void {
    for (const part of this.#ticked) {
      part.tick?.(tick);
      takeEvents(this.#parts);
    }
  }

  #reconcile(): void {
    for (const part of this.#reconciled) {
      part.reconcile?.();
      takeEvents(this.#parts);
    }
  }

  #dispatch(to: "membership" | "arbitration" | "cib"): void {
    this.#parts.node.events.add(to, { kind: "tick" });
    takeEvents(this.#parts);
  }

  #start(): void {
    this.#started = true;
    const { node } = this.#parts;
    for (const to of ["membership", "arbitration", "cib"] as const) this.#dispatch(to);
    configureChecks(node);
    configureStops(node);
    configureServices(node);
    node.events.add("lrm", { kind: "remembered", resources: this.#remembered });
  }
}

/** Whether an advertisement reached only the membership and had no effect. Each peer sends one per loss. */
function isIdleAdvert(node: ThisNode, input: NodeInput, events: number): boolean {
  if (input.kind !== "peer" || input.event.kind !== "peer-advert") return false;
  // The report of a node outside the view is read by `admission/sightings.ts`.
  const { advert, node: name } = input.event;
  const isReport = advert.report !== undefined && isQuorate(node) && !node.members().has(name);
  return !isReport && events === 1 && node.out.length === 0;
}
