import { EXECUTION, isActiveCode, OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest, StartedResource } from "../model/agents/operation.ts";
import type { LeftActive } from "../model/cluster/cluster-status.ts";
import { formatIp, parseIp } from "../model/network/ip-literal.ts";
import { asStarted, hasChanged, ownRequest } from "./as-started.ts";
import { agentAddresses, GuardEntries, guardAddresses } from "./guard-entries.ts";
import type { LocalOutput } from "./local-events.ts";
import type { AgentEnvironment } from "./ocf-environment.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { OwnStops } from "./own-stops.ts";

/** An instance and one of the addresses that it was started with. */
export interface ActiveAddress {
  readonly resource: string;
  readonly address: string;
  /** An agent is starting, stopping or changing it, or is about to. */
  readonly isChanging: boolean;
  /** A restore of the address is running or queued. */
  readonly isRestoring: boolean;
}

/**
 * The resources that may be active here, according to this node's own operations. Unknown is not
 * stopped: a resource counts as active from the moment its start begins until a stop succeeds or a
 * probe finds it stopped. The list records how to stop each resource. The guardian and the
 * emergency stop use it, and it is stored for the next daemon.
 */
export class ActiveResources {
  readonly #active = new Map<string, StartedResource>();
  /** Resources whose stored record is out of date. */
  readonly #unsaved = new Set<string>();
  readonly #inactive = new Set<string>();
  /** Inactive resources that have not been reported to the guardian. */
  readonly #unreported = new Set<string>();
  /** The cached stop order. */
  #stopOrder: readonly Active[] | undefined;
  #names: readonly string[] | undefined;
  readonly #addresses = new WeakMap<OperationRequest, readonly string[]>();
  readonly stops = new OwnStops();
  readonly #guardEntries = new GuardEntries(this.stops);
  /** The request that a running reload has replaced. */
  readonly #beforeReload = new WeakMap<OperationRequest, OperationRequest>();
  #order = 0;
  #changed = false;

  /** Adopts the resources that an earlier daemon started. */
  recall(remembered: readonly StartedResource[]): void {
    for (const { running, ...started } of remembered) {
      this.#set(started.request.resource, started);
      this.#order = Math.max(this.#order, started.order);
      this.#changed = true;
    }
  }

  has(resource: string): boolean {
    return this.#active.has(resource);
  }

  isPromoted(resource: string): boolean {
    return this.#active.get(resource)?.promoted ?? false;
  }

  requestOf(resource: string): OperationRequest | undefined {
    return this.#active.get(resource)?.request;
  }

  blockOf(resource: string): StartedResource["block"] {
    return this.#active.get(resource)?.block;
  }

  /** After a failed probe, only the request of the stop describes the resource. */
  setBlock(request: OperationRequest, block: NonNullable<StartedResource["block"]>): void {
    const { resource } = request;
    if (!this.has(resource)) this.#activate(request);
    this.#set(resource, { ...this.#active.get(resource)!, block });
    this.#unsaved.add(resource);
  }

  markAsRun(resource: string): void {
    const started = this.requestOf(resource);
    if (!started?.isUntried) return;
    const { isUntried, ...request } = started;
    this.#activate(request);
  }

  /** Adapts a request to the parameters of the start, if the resource is active. */
  asStarted(asked: OperationRequest): OperationRequest {
    const started = this.requestOf(asked.resource);
    return started === undefined ? asked : asStarted(asked, started);
  }

  /** The names in stop order: addresses first, then the most recently started. Omits recorded blocks. */
  stopOrder(): readonly string[] {
    this.#names ??= this.#sorted()
      .filter(({ started }) => !started.block?.isRecorded)
      .map(({ resource }) => resource);
    return this.#names;
  }

  /** The resources that may be active here, with their roles. */
  leftActive(): LeftActive[] {
    return this.stopOrder().map((resource) => ({
      resource,
      role: this.isPromoted(resource) ? "Promoted" : "Started",
    }));
  }

  /** The addresses that may be up here, by the parameters of their starts. */
  addresses(
    under: (resource: string) => Pick<ActiveAddress, "isChanging" | "isRestoring">,
  ): ActiveAddress[] {
    return this.#sorted().flatMap(({ resource, addresses, started }) =>
      started.block ? [] : addresses.map((address) => ({ resource, address, ...under(resource) })),
    );
  }

  /** Builds a probe with the agent and parameters of the start. */
  probeRequest(resource: string, term: number): OperationRequest | undefined {
    const started = this.requestOf(resource);
    if (started === undefined) return undefined;
    // Expect the same code as a DC's probe, so that the result is recorded as a probe.
    return { ...ownRequest(started, "monitor", term), expectedRc: OCF.notRunning };
  }

  /**
   * The resources that a stop may also have ended, because they have the same address, or the same
   * agent and parameters. This happens when a resource is renamed.
   */
  sharers(stopped: OperationRequest): string[] {
    return [...this.#active.values()]
      .map(({ request }) => request)
      .filter((request) => request.resource !== stopped.resource && claimSame(request, stopped))
      .map(({ resource }) => resource)
      .sort();
  }

  /** An agent is about to run. */
  began(request: OperationRequest): void {
    const { operation, resource } = request;
    const begins = operation === "start" || operation === "migrate_from";
    const renews = operation.startsWith("reload") && this.has(resource);
    const shows = operation === "promote" && !this.has(resource);
    if (renews) this.#beforeReload.set(request, this.requestOf(resource)!);
    if (begins || renews || shows) this.#activate(request);
    // A promote that fails or is interrupted may have taken effect.
    if (operation === "promote") this.#setPromoted(resource, true);
    const active = this.#active.get(resource);
    if (operation !== "migrate_to" || active === undefined) return;
    this.#set(resource, { ...active, migration: request.meta });
    this.#unsaved.add(resource);
  }

  /** An agent has run; `neverRan` if it could not even be started. */
  ended(request: OperationRequest, outcome: RecordedOutcome, neverRan: boolean): void {
    const { resource, operation } = request;
    const succeeded = outcome.status === 0 && outcome.rc === OCF.success;
    const before = this.#beforeReload.get(request);
    if (operation === "stop" && succeeded) this.deactivate(resource);
    else if (this.blockOf(resource) !== undefined) return;
    // The new parameters may be mistyped, and then the stop would fail with them too.
    else if (before !== undefined && !succeeded) this.#activate(before);
    else if (operation === "start" && neverRan) this.deactivate(resource);
    else if (operation === "demote" && succeeded) this.#setPromoted(resource, false);
    else if (operation === "monitor" && request.intervalMs === 0) this.#probed(request, outcome);
  }

  /**
   * Turns a probe's "not installed" into an error for a resource that was started here. It would
   * count as stopped (OCF_ERR_INSTALLED in Pacemaker's unpack_rsc_op_failure), but a service can
   * keep running after its files are removed.
   */
  trustedOutcome(request: OperationRequest, outcome: RecordedOutcome): RecordedOutcome {
    const isProbe = request.operation === "monitor" && request.intervalMs === 0;
    if (!isProbe || outcome.rc !== OCF.notInstalled || !this.has(request.resource)) return outcome;
    const exitReason =
      outcome.exitReason || "the agent reports that it is not installed, but it was started here";
    return { ...outcome, rc: OCF.genericError, status: EXECUTION.done, exitReason };
  }

  /** Returns the guardian's full list if it changed, and the changed records for the next daemon. */
  takeChanges(environment: AgentEnvironment): LocalOutput[] {
    const outputs: LocalOutput[] = [];
    this.stops.update(this.stopOrder());
    const isOutdated = this.#guardEntries.expire(environment) && this.#active.size > 0;
    if (this.#changed || isOutdated) {
      const resources = this.#sorted().map(({ started }) => started);
      const entries = this.#guardEntries.of(resources, environment);
      outputs.push({ kind: "guard", entries, inactive: [...this.#unreported].sort() });
      this.#unreported.clear();
    }
    for (const resource of [...this.#unsaved].sort()) {
      outputs.push({ kind: "remember", resource, started: this.#active.get(resource) });
    }
    this.#changed = false;
    this.#unsaved.clear();
    return outputs;
  }

  #probed(request: OperationRequest, outcome: RecordedOutcome): void {
    const { resource } = request;
    if (outcome.status === 0 && isActiveCode(outcome.rc)) {
      if (!this.has(resource)) this.#activate(request);
      const promoted = outcome.rc === OCF.runningPromoted || outcome.rc === OCF.degradedPromoted;
      this.#setPromoted(resource, promoted);
    } else if (outcome.rc === OCF.notRunning || outcome.rc === OCF.notInstalled) {
      this.deactivate(resource);
    }
  }

  #activate(request: OperationRequest): void {
    const earlier = this.#active.get(request.resource);
    this.#set(request.resource, {
      request,
      order: earlier?.order ?? ++this.#order,
      promoted: earlier?.promoted ?? false,
      ...(earlier?.block && { block: earlier.block }),
    });
    this.#inactive.delete(request.resource);
    this.#unreported.delete(request.resource);
    this.#unsaved.add(request.resource);
    this.#changed ||= earlier === undefined || earlier.request.digest !== request.digest;
  }

  deactivate(resource: string): void {
    const known = this.#active.delete(resource);
    this.#orderChanged();
    if (known) this.#unsaved.add(resource);
    this.#changed ||= known || !this.#inactive.has(resource);
    if (!this.#inactive.has(resource)) this.#unreported.add(resource);
    this.#inactive.add(resource);
  }

  #setPromoted(resource: string, promoted: boolean): void {
    const active = this.#active.get(resource);
    if (active === undefined || active.promoted === promoted) return;
    this.#set(resource, { ...active, promoted });
    this.#unsaved.add(resource);
    this.#changed = true;
  }

  #set(resource: string, started: StartedResource): void {
    this.#active.set(resource, started);
    this.#orderChanged();
  }

  #orderChanged(): void {
    this.#stopOrder = undefined;
    this.#names = undefined;
  }

  /** Addresses first, then the most recently started. */
  #sorted(): readonly Active[] {
    this.#stopOrder ??= [...this.#active]
      .map(([resource, started]) => ({ resource, started, addresses: this.#addressesOf(started) }))
      .sort((a, b) => {
        const addressFirst = Number(b.addresses.length > 0) - Number(a.addresses.length > 0);
        return addressFirst || b.started.order - a.started.order;
      });
    return this.#stopOrder;
  }

  #addressesOf({ request }: StartedResource): readonly string[] {
    const addresses = this.#addresses.get(request) ?? agentAddresses(request.agent, request.params);
    this.#addresses.set(request, addresses);
    return addresses;
  }
}

interface Active {
  readonly resource: string;
  readonly started: StartedResource;
  readonly addresses: readonly string[];
}

/** A cache, since every stop compares its addresses with those of all active resources. */
const CLAIMED = new WeakMap<OperationRequest, readonly string[]>();

/** Returns the canonical form, since an IPv6 address has many spellings. */
function claimedAddresses(request: OperationRequest): readonly string[] {
  const claimed =
    CLAIMED.get(request) ??
    guardAddresses(request.agent, request.params).map((text) => {
      const ip = parseIp(text);
      return ip === undefined ? text : formatIp(ip);
    });
  CLAIMED.set(request, claimed);
  return claimed;
}

function claimSame(a: OperationRequest, b: OperationRequest): boolean {
  const others = claimedAddresses(b);
  if (claimedAddresses(a).some((each) => others.includes(each))) return true;
  // OCF agents without parameters may distinguish instances by name, while a systemd unit exists only
  // once.
  const isIdentifiable = Object.keys(a.params).length > 0 || a.agent.class !== "ocf";
  return isIdentifiable && !hasChanged(a, b);
}
