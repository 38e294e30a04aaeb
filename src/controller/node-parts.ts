import { Balancer } from "../balancing/balancer.ts";
import { LocalManager } from "../lrm/local-manager.ts";
import { writtenNodeId } from "../model/definition/node-ids.ts";
import { interfaceFaultName, readInterfaceFault } from "../model/network/interface-fault.ts";
import { Admission } from "./admission/admission.ts";
import { ClusterBlocks } from "./blocks/cluster-blocks.ts";
import type { CoordinatorContext } from "./contracts/coordinator-ports.ts";
import type { NodeOptions } from "./contracts/node-start.ts";
import { withSurplusAddressesFirst } from "./contracts/surplus-copies.ts";
import { ClusterDefinition } from "./definition/cluster-definition.ts";
import { Fencing } from "./fencing/fencing.ts";
import { Grace } from "./grace/grace.ts";
import type { HoldRules } from "./holds/hold-rules.ts";
import { Holds } from "./holds/holds.ts";
import { Host } from "./host/node-host.ts";
import { Leadership } from "./leadership/node-leadership.ts";
import { isWindingDown } from "./leadership/wind-down.ts";
import { NodeContext } from "./node-context.ts";
import { policyNow } from "./peers/effective-policy.ts";
import { Peers } from "./peers/peers.ts";
import { Planning } from "./planning/node-planning.ts";
import { remnantsOn } from "./remnants/remnants.ts";
import { Reports } from "./reports/node-reports.ts";
import type { Requests } from "./requests/node-requests.ts";
import { FailureRetries } from "./retries/failure-retries.ts";
import { retryPorts } from "./retries/retry-ports.ts";
import { withAgentFacts } from "./settings/fencer-settings.ts";
import { fencingLimit } from "./settings/fencing-limit.ts";
import { mayExcludeRunningNode } from "./settings/voting-rules.ts";
import { OrderExecutor } from "./state/order-executor.ts";
import { ForcedTakeovers } from "./takeover/forced-takeovers.ts";

/**
 * The parts and machines that others read, grouped by the subfolder that implements them. `part-table.ts` says in
 * which order they run, and builds those that nothing else reads.
 *
 * Only the files in this folder know all parts: they route inputs to the parts and carry out their
 * outputs. A part sees `ThisNode` and the collaborators that are passed to it.
 */
export class NodeParts {
  readonly node: NodeContext;
  readonly peers: Peers;
  readonly admission: Admission;
  readonly leadership = new Leadership();
  readonly definition: ClusterDefinition;
  readonly takeover: ForcedTakeovers;
  readonly planning: Planning;
  readonly fencing: Fencing;
  readonly grace = new Grace();
  readonly holds: Holds<NodeParts>;
  readonly blocks: ClusterBlocks;
  readonly retries: FailureRetries;
  readonly requests: Requests;
  readonly reports: Reports;
  readonly host: Host;
  readonly balancing: Balancer;

  /** The request ports and the holds are passed in because they depend on all other parts. */
  constructor(
    options: NodeOptions,
    makeRequests: (parts: NodeParts) => Requests,
    rules: HoldRules<NodeParts>,
  ) {
    const { self, incarnation, boot = String(incarnation) } = options;
    const node = new NodeContext(options, this);
    this.node = node;
    this.definition = new ClusterDefinition(options, {
      mayBeExcluded: () =>
        mayExcludeRunningNode(node.definition, withAgentFacts(node, this.fencing.agents)),
    });
    const executor = new OrderExecutor(
      new LocalManager({
        ...{ node: self, incarnation },
        wallClock: () => node.clock.recordTime(node.now),
        environment: {
          ...options.environment,
          watchesLinks: () => this.host.addresses.state !== undefined,
          isObserving: () => node.definition.choices.isObserving === true,
          nodeId: () => writtenNodeId(node.definition.policy, self),
        },
      }),
    );
    this.planning = new Planning(this.#coordinatorContext(options), executor);
    const { coordinator } = this.planning;
    const activeDefinition = this.definition.active;
    const peers = new Peers(node, this.planning, options);
    this.peers = peers;
    this.admission = new Admission(node, peers, this.planning);
    this.takeover = new ForcedTakeovers(
      node,
      this.definition.store,
      coordinator.status,
      options,
      peers.arbitration,
    );
    this.fencing = new Fencing({
      ...{ node, coordinator, executor, activeDefinition, boot, membership: peers.membership },
      circumstances: () => ({
        havePeersLeft: this.grace.own.havePeersLeft,
        isStuckOutside: peers.ownReport.isStuck && node.view?.isWaiting === true,
        isAwaited: this.holds.orders.has("WATCHDOG"),
      }),
    });
    this.host = new Host(this);
    this.holds = new Holds<NodeParts>(node, {
      ...{ rules, facts: this, executor, isSettled: () => coordinator.settled },
    });
    this.blocks = new ClusterBlocks(node, coordinator);
    this.retries = new FailureRetries(
      retryPorts(node, activeDefinition, this.planning.coordinator, this.blocks),
    );
    this.requests = makeRequests(this);
    this.reports = new Reports(options, (entry) => node.out.push({ kind: "timeline", entry }));
    this.balancing = new Balancer({
      self,
      holds: (resource) => executor.activeResources().includes(resource),
      hasLink: (resource) => {
        const fault = readInterfaceFault(executor.attributes()[interfaceFaultName(resource)]);
        return fault === undefined || fault.code === "unsteady";
      },
      wall: () => node.wall(),
    });
  }

  #coordinatorContext({ self, incarnation, ...options }: NodeOptions): CoordinatorContext {
    // The other parts do not exist yet.
    const { node, definition } = this;
    const activeDefinition = definition.active;
    const status = () => this.planning.coordinator.status;
    return {
      ...{ self, incarnation, planner: options.planner, slicedPlanner: options.slicedPlanner },
      policy: (wall) =>
        this.holds.suspendsPlanning
          ? undefined
          : policyNow(node, this.peers, activeDefinition, wall),
      restrict: (plan) => {
        this.grace.notePlan(node, status(), plan);
        // First, or the stop of an address would be held together with a predecessor.
        return this.holds.restrict(withSurplusAddressesFirst(plan));
      },
      isWindingDown: () => isWindingDown(node, definition.store, status()),
      cib: () => node.cib,
      runner: { fenceDeadlineMs: () => fencingLimit(node, this.fencing.agents) },
      leftActive: (name) => remnantsOn(this, name).unmanaged,
      attributes: (name) => ({
        ...this.fencing.unfencing.attributesOf(name),
        ...this.peers.trust.attributesOf(name),
      }),
      prepared: (statuses, policy) =>
        this.retries.prepared(
          this.holds.prepare(this.admission.waiting.prepared(statuses), policy),
        ),
    };
  }
}
