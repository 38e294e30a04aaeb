import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { OperationRequest } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { buildCommand } from "../../transition/requests.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import {
  STANDING_KEY,
  type StandingMessage,
  type StandingOrders,
} from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { peerGraceMs } from "../grace/grace-agreement.ts";
import { awaitsLost } from "../peers/effective-policy.ts";
import type { Peers } from "../peers/peers.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { isPlainMajority } from "../settings/quorum-policy.ts";
import { firstStarts, withinLimits } from "./first-starts.ts";
import {
  continuesAlone,
  STANDING,
  UNKNOWN_ID,
  waitMs,
  wantsStandingOrders,
} from "./standing-order.ts";

interface Issued {
  readonly id: number;
  /** The member's orders, and the state of the precomputed plans that they came from. */
  readonly given?: { readonly orders: StandingOrders; readonly state: number };
  /** The end of the member's lease; absent if it never had one. */
  readonly until?: Instant;
  /** When the withdrawal was last sent. */
  readonly withdrawnAt?: Instant;
}

/** The DC's record of the standing orders that members hold. */
export class IssuedOrders {
  readonly #issued = new Map<string, Issued>();
  #lastId = UNKNOWN_ID;

  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  get(name: string): Issued | undefined {
    return this.#issued.get(name);
  }

  set(name: string, issued: Issued): void {
    this.#issued.set(name, issued);
  }

  delete(name: string): void {
    this.#issued.delete(name);
  }

  clear(): void {
    this.#issued.clear();
  }

  get isEmpty(): boolean {
    return this.#issued.size === 0;
  }

  /** The members that hold orders or may still hold them. */
  holders(): readonly string[] {
    return [...this.#issued.keys()];
  }

  /** The end of the last lease; undefined if all have expired. */
  until(now: Instant): Instant | undefined {
    let last = now;
    for (const { until = now } of this.#issued.values()) last = Math.max(last, until);
    return last > now ? last : undefined;
  }
}

/** Sends each member its first starts, once the cluster has settled and each single loss is planned. */
export function issueOrders(
  node: ThisNode,
  coordinator: Coordinator,
  issued: IssuedOrders,
  plans: ReadonlyMap<string, Plan>,
): void {
  const { status, plan } = coordinator;
  if (plan === undefined || !coordinator.settled || !wantsStandingOrders(node)) return;
  const members = status.memberNames();
  // An older daemon would act on less evidence or, as DC, ignore members that are about to act.
  if (!members.every((name) => status.get(name)?.features?.includes(STANDING))) return;
  const limits = coordinator.limits.follow(node.definition.policy);
  const starts = new Map<string, Record<string, readonly OperationRequest[]>>();
  for (const [lost, then] of plans) {
    const others = members.filter((name) => name !== lost);
    if (!isPlainMajority(node, others) && !continuesAlone(node, others)) continue;
    for (const [name, actions] of withinLimits(firstStarts(lost, plan, then), limits)) {
      const requests = actions
        .filter((action) => startsOnSilence(node, lost, action))
        .flatMap((action) => {
          return requestOf(node, coordinator, lost, action) ?? [];
        });
      if (requests.length > 0) starts.set(name, { ...starts.get(name), [lost]: requests });
    }
  }
  for (const [name, each] of starts) issue(node, coordinator, issued, name, each);
  for (const name of issued.holders()) {
    if (!starts.has(name)) withdraw(node, issued, name);
  }
}

/** A resource that waits for the grace period gains nothing from a standing order. */
function startsOnSilence(
  node: NodeFacts,
  lost: string,
  { resource = "" }: Plan["actions"][number],
): boolean {
  return (
    peerGraceMs(node, lost) === 0 || quickness(node.definition).quick.has(resourceIdOf(resource))
  );
}

function requestOf(
  node: NodeFacts,
  coordinator: Coordinator,
  lost: string,
  planned: Plan["actions"][number],
): OperationRequest | undefined {
  const { self } = node;
  const { by } = node;
  if (by === undefined) return undefined;
  const action = coordinator.status.timed(planned);
  const fatal = propertyOf(node.definition.policy, "start-failure-is-fatal");
  const id = `${self}-${node.members().get(self)}/${by.term}.${coordinator.foreseen.state}`;
  const key = `${STANDING_KEY}${id}/${lost}:${action.id}`;
  const command = buildCommand(action, { key, term: by.term, startFailureIsFatal: fatal });
  return command?.kind === "execute" ? { ...command.request, standingFor: lost } : undefined;
}

function issue(
  node: ThisNode,
  { status, foreseen }: Coordinator,
  issued: IssuedOrders,
  name: string,
  starts: Readonly<Record<string, readonly OperationRequest[]>>,
): void {
  const { by } = node;
  const revision = status.get(name)?.revision;
  if (by === undefined || revision === undefined) return;
  const id = issued.nextId();
  const members = Object.fromEntries(node.members());
  const { until } = issued.get(name) ?? {};
  const orders = { members, cibIndex: node.cib.index, revision, starts };
  const given = { orders, state: foreseen.state };
  issued.set(name, { id, given, ...(until === undefined ? {} : { until }) });
  node.send(name, { t: "standing", by, id, orders });
}

function withdraw(node: ThisNode, issued: IssuedOrders, name: string): void {
  const { now } = node;
  const { by } = node;
  if (by === undefined) return;
  const known = issued.get(name);
  const isAgain = known?.withdrawnAt !== undefined;
  const id = known !== undefined && isAgain ? known.id : issued.nextId();
  issued.set(name, { ...known, id, withdrawnAt: now });
  node.send(name, { t: "standing", by, id });
}

/** Handles a member's report of its orders: renews the lease if they are valid, or completes their withdrawal. */
export function handleOrdersHeld(
  node: ThisNode,
  coordinator: Coordinator,
  issued: IssuedOrders,
  from: string,
  { id, at }: Extract<StandingMessage, { t: "standing-held" }>,
): void {
  const { now } = node;
  const { by } = node;
  const known = issued.get(from);
  if (by === undefined || by.acting) return;
  if (id === UNKNOWN_ID) {
    issued.set(from, { id: issued.nextId(), until: now + waitMs(node) });
  } else if (known === undefined || known.id !== id) return;
  else if (known.withdrawnAt !== undefined) {
    issued.delete(from);
    node.events.add("coordinator", { kind: "tick" });
  } else if (coordinator.settled && known.given?.state === coordinator.foreseen.state) {
    const { cibIndex, revision, starts } = known.given.orders;
    if (cibIndex !== node.cib.index || revision !== coordinator.status.get(from)?.revision) {
      // Rule 6: a change that needed no plan has invalidated the orders.
      issue(node, coordinator, issued, from, starts);
      return;
    }
    issued.set(from, { ...known, until: now + waitMs(node) });
    node.send(from, { t: "standing-lease", by, id, at });
  }
}

/** Rule 3: whether a member's lease keeps the DC from planning. */
export function awaitsStandingOrders(
  node: NodeFacts,
  coordinator: Coordinator,
  issued: IssuedOrders,
): boolean {
  const { now } = node;
  return isDc(node) && !coordinator.settled && issued.until(now) !== undefined;
}

/** Withdraws the orders once they are all that keeps the DC from planning. Called after every step. */
export function withdrawIssued(
  node: ThisNode,
  peers: Peers,
  coordinator: Coordinator,
  issued: IssuedOrders,
): void {
  const { now } = node;
  if (issued.isEmpty) return;
  if (!isDc(node)) {
    issued.clear();
    return;
  }
  for (const name of issued.holders()) {
    // A lost node's orders end with its release time, like its resources.
    if (!coordinator.status.isMember(name)) issued.delete(name);
  }
  if (coordinator.settled) return;
  const waits = awaitsLost(node, peers, coordinator.status);
  const { advertIntervalMs } = node.definition.messaging;
  for (const name of issued.holders()) {
    const { withdrawnAt, given } = issued.get(name)!;
    // Holders wait for the lost node as the DC does. Their orders stand unless something else has changed.
    if (waits && (given === undefined || coordinator.foreseen.next !== undefined)) continue;
    if (withdrawnAt === undefined || now >= withdrawnAt + advertIntervalMs)
      withdraw(node, issued, name);
  }
}

/** When the DC repeats a withdrawal, or the last lease ends. */
export function nextIssuedDeadline(
  node: NodeFacts,
  coordinator: Coordinator,
  issued: IssuedOrders,
) {
  if (issued.isEmpty || coordinator.settled) return undefined;
  const { advertIntervalMs } = node.definition.messaging;
  const again = issued.holders().flatMap((name) => {
    const { withdrawnAt = Number.NEGATIVE_INFINITY } = issued.get(name) ?? {};
    const at = withdrawnAt + advertIntervalMs;
    // An overdue withdrawal waits for a lost node, as the next plan does.
    return at > node.now ? [at] : [];
  });
  return earliest([issued.until(node.now), ...again]);
}
