import type { Machine } from "../core/machine.ts";
import { textHash } from "../core/text-hash.ts";
import { earliest, Timers } from "../core/timers.ts";
import type { Instant, Millis, WallTime } from "../core/units.ts";
import {
  type ServerSettings,
  type ServiceSettings,
  serverId,
  serviceAttribute,
} from "../model/definition/service-definition.ts";
import type { ForwardedService, ServiceForwarding } from "../model/network/forwarding.ts";
import type { ServiceStatus } from "../model/network/service-health.ts";
import { BalancedService } from "./balanced-service.ts";
import type { BalancerInput, BalancerOutput, TakenOut } from "./balancer-events.ts";
import { ReachReports } from "./reach-reports.ts";

export interface BalancerOptions {
  readonly self: string;
  /** Whether that resource is active on this node. */
  readonly holds: (resource: string) => boolean;
  /** Whether the interface for that address works. */
  readonly hasLink: (resource: string) => boolean;
  readonly wall: () => WallTime;
}

interface KnownServer {
  readonly id: string;
  readonly service: string;
  readonly server: ServerSettings;
}

/** Servers of several services that share one check. The first one gives it its id. */
type CheckGroup = [KnownServer, ...KnownServer[]];

/** The number of values of `textHash`. */
const HASHES = 2 ** 32;

/** The longest pause between the first checks of two servers. */
const FIRST_GAP_MS: Millis = 20;

/** All first checks begin within this time, unless each needs a process. */
const FIRST_ROUND_MS: Millis = 1_000;

/**
 * The load balancing of a node: checks the servers of every service, and decides what the kernel forwards.
 *
 * 1. Every node that runs resources does so, whether or not it holds the address: a node that takes over has the table
 *    in force already.
 * 2. A server is checked every `interval`, and one check of it runs at a time. Servers take turns, and nodes
 *    are not in step. Services that check a server in the same way share the result.
 * 3. `ServerHealth` turns results into states, `server-weights` turns states into shares.
 * 4. A service is paused until each of its servers was checked.
 * 5. Once the kernel has the rules, the number of servers that the node reaches, or their weight, becomes a node
 *    attribute, by the rules of `ReachReports`. It is 0 if the kernel cannot forward the service.
 * 6. Checks that fail while the node has no link say nothing about the servers, and do not count. The rules are
 *    therefore still in place when the link returns.
 */
export class Balancer implements Machine<BalancerInput, BalancerOutput> {
  readonly #options: BalancerOptions;
  readonly #services = new Map<string, BalancedService>();
  /** By the `serverId` of the first server. */
  #groups: ReadonlyMap<string, CheckGroup> = new Map();
  /** When a server is checked next, by `serverId`. */
  readonly #timers = new Timers();
  /** Checks that have not ended, by the server. */
  readonly #runs = new Map<string, number>();
  readonly #reach = new ReachReports();
  #takenOut: ReadonlyMap<string, TakenOut> = new Map();
  /** The kernel's state, by service. */
  #kernel: ReadonlyMap<string, ServiceForwarding> = new Map();
  /** Running checks that began without a link. */
  readonly #unlinked = new Set<number>();
  #lastRunId = 0;
  /** The last outputs, by service. */
  #forwarded: Map<string, ForwardedService> | undefined;
  #standing = new Map<string, ServiceStatus>();
  #stepAt: Instant | undefined;

  constructor(options: BalancerOptions) {
    this.#options = options;
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.#timers.next(), this.#reach.nextDeadline(), this.#stepAt]);
  }

  /** A number of servers waits to be reported. */
  get isWithholding(): boolean {
    return this.#reach.nextDeadline() !== undefined;
  }

  /** The checks of the servers that have had no result. */
  withoutResult(): NonNullable<ServerSettings["check"]>[] {
    return [...this.#groups.values()].flatMap(([{ service, server }]) =>
      this.#services.get(service)?.isChecked(server.name) ? [] : (server.check ?? []),
    );
  }

  step(now: Instant, input: BalancerInput): readonly BalancerOutput[] {
    switch (input.kind) {
      case "configure":
        return [...this.#configure(now, input.services), ...this.#settle(now)];
      case "taken-out": {
        this.#takenOut = input.servers;
        const changed = this.#takeOut();
        return changed.length > 0 ? this.#settle(now, changed) : [];
      }
      case "resources-changed":
        return [...this.#services.values()].flatMap((service) => this.#reportReach(now, service));
      case "forwarding":
        this.#kernel = new Map(input.services.map((each) => [each.name, each]));
        return this.#settle(now);
      case "checked":
        return this.#checked(now, input);
      case "tick":
        return this.#tick(now);
    }
  }

  #checked(
    now: Instant,
    { run: { id, runId }, result }: Extract<BalancerInput, { kind: "checked" }>,
  ): BalancerOutput[] {
    const beganUnlinked = this.#unlinked.delete(runId);
    if (this.#runs.get(id) !== runId) return [];
    this.#runs.delete(id);
    const changed = this.#groups.get(id)!.flatMap(({ service: name, server }) => {
      const service = this.#services.get(name)!;
      const isSilent = !result.ok && !result.isRefused && service.isChecked(server.name);
      if (isSilent && (beganUnlinked || !this.#options.hasLink(service.settings.resource)))
        return [];
      const isNew = service.take(server.name, result);
      const retryMs = result.ok ? undefined : service.retryMs(server.name);
      if (retryMs !== undefined) {
        this.#timers.set(id, Math.min(now + retryMs, this.#timers.deadline(id) ?? Infinity));
      }
      return isNew ? [service] : [];
    });
    return changed.length > 0 ? this.#settle(now, changed) : [];
  }

  #configure(now: Instant, services: readonly ServiceSettings[]): BalancerOutput[] {
    const gone = [...this.#services.keys()].filter((name) => {
      return services.every((each) => each.name !== name);
    });
    const before = new Map(this.#services);
    this.#services.clear();
    for (const settings of services) {
      const known =
        before.get(settings.name) ??
        [...before.values()].find((old) => listenOf(old.settings) === listenOf(settings));
      this.#services.set(settings.name, new BalancedService(settings, known, this.#options.wall()));
    }
    this.#takeOut();
    this.#schedule(now);
    for (const name of gone) this.#reach.forget(name);
    return gone.map((name) => {
      return { kind: "attribute", name: serviceAttribute(name), value: undefined };
    });
  }

  /** New servers are checked at once, one after the other; the others when they are due. */
  #schedule(now: Instant): void {
    const before = this.#groups;
    this.#groups = checkGroups([...this.#services.values()].map(({ settings }) => settings));
    const textOf = (group?: CheckGroup) =>
      group?.map(({ id, server }) => id + questionOf(server)).join();
    const fresh = [...this.#groups].filter(
      ([id, group]) => textOf(group) !== textOf(before.get(id)),
    );
    const gone = [...before.keys()].filter((id) => !this.#groups.has(id));
    for (const id of [...gone, ...fresh.map(([each]) => each)]) {
      this.#timers.clear(id);
      this.#runs.delete(id);
    }
    for (const [index, [id, [{ server }]]] of fresh.entries()) {
      if (server.check === undefined) continue;
      const { kind, intervalMs } = server.check;
      const roundMs =
        kind === "command" || kind === "ping" ? intervalMs : Math.min(intervalMs, FIRST_ROUND_MS);
      this.#timers.set(id, now + index * Math.min(FIRST_GAP_MS, roundMs / fresh.length));
    }
  }

  /** Returns the services that have changed. */
  #takeOut(): BalancedService[] {
    return [...this.#services.values()].filter((each) => each.takeOut(this.#takenOut));
  }

  #tick(now: Instant): BalancerOutput[] {
    const outputs = this.#timers.takeExpired(now).flatMap((id) => this.#check(now, id));
    const isLater = now >= Math.min(this.#reach.nextDeadline() ?? now + 1, this.#stepAt ?? now + 1);
    return isLater ? [...outputs, ...this.#settle(now)] : outputs;
  }

  #check(now: Instant, id: string): BalancerOutput[] {
    const [{ service, server: settings }] = this.#groups.get(id)!;
    const { check, name, address, port } = settings;
    if (check === undefined) return [];
    const balanced = this.#services.get(service)!;
    const isFirst = !balanced.isChecked(name);
    // After the first check, spread the servers over the interval, differently on each node.
    const wait = isFirst ? 0.5 + textHash(`${this.#options.self} ${id}`) / HASHES / 2 : 1;
    this.#timers.set(id, now + check.intervalMs * wait);
    if (this.#runs.has(id)) return [];
    this.#lastRunId += 1;
    this.#runs.set(id, this.#lastRunId);
    if (!this.#options.hasLink(balanced.settings.resource)) this.#unlinked.add(this.#lastRunId);
    const server = { name, address, port };
    return [{ kind: "check-server", run: { id, runId: this.#lastRunId, check, server } }];
  }

  /** Derives the outputs from the state of all services, or of only those that have changed. */
  #settle(now: Instant, only?: readonly BalancedService[]): BalancerOutput[] {
    const outputs: BalancerOutput[] = [];
    const services = only ?? [...this.#services.values()];
    for (const service of services) {
      const { resource } = service.settings;
      for (const told of service.judge(now, this.#options.wall())) {
        outputs.push({ kind: "news", ...told, resource });
      }
      outputs.push(...this.#reportReach(now, service));
    }
    const steps = services.flatMap((service) => service.nextStep(now) ?? []);
    this.#stepAt = earliest([...steps, only && this.#stepAt]);
    // Each first result would otherwise be a message to the DC.
    if (only?.every(({ isReady }) => !isReady)) return outputs;
    const forwarded = new Map(only && this.#forwarded);
    const standing = new Map(only && this.#standing);
    for (const service of services) {
      const { name } = service.settings;
      forwarded.set(name, service.forwarded(now));
      standing.set(name, service.standing(now, this.#kernel.get(name)));
    }
    if (differs(this.#forwarded, forwarded))
      outputs.push({ kind: "forward", table: { services: [...forwarded.values()] } });
    if (differs(this.#standing, standing))
      outputs.push({ kind: "standing", services: [...standing.values()] });
    this.#forwarded = forwarded;
    this.#standing = standing;
    return outputs;
  }

  #reportReach(
    now: Instant,
    { settings, isReady, strength, fullStrength, patienceMs }: BalancedService,
  ): BalancerOutput[] {
    const kernel = this.#kernel.get(settings.name);
    if (!isReady || kernel === undefined || kernel.isPaused) return [];
    const isHolder = this.#options.holds(settings.resource);
    const facts = { isHolder, of: fullStrength, patienceMs };
    // A service that this kernel can't forward reaches no server, even if all are up.
    const reached = kernel.by === "nothing" ? 0 : strength;
    const count = this.#reach.report(now, settings.name, reached, facts);
    if (count === undefined) return [];
    return [{ kind: "attribute", name: serviceAttribute(settings.name), value: String(count) }];
  }
}

/** Only services on one address share checks, because a result counts only while that address has a link. */
function checkGroups(services: readonly ServiceSettings[]): Map<string, CheckGroup> {
  const groups = new Map<string, CheckGroup>();
  for (const { name: service, resource, servers } of services) {
    for (const server of servers) {
      const known = { id: serverId(service, server.name), service, server };
      const key = resource + questionOf(server);
      if (groups.has(key)) groups.get(key)!.push(known);
      else groups.set(key, [known]);
    }
  }
  return new Map([...groups.values()].map((group) => [group[0].id, group]));
}

/** Returns everything that the result of a check depends on. */
function questionOf({ name, address, port, check }: ServerSettings): string {
  return JSON.stringify([
    address,
    check?.kind !== "ping" && port,
    check?.kind === "command" && name,
    check,
  ]);
}

function listenOf({ protocol, address, port }: ServiceSettings): string {
  return `${protocol} ${address} ${port}`;
}

function differs<T>(
  before: ReadonlyMap<string, T> | undefined,
  after: ReadonlyMap<string, T>,
): boolean {
  return (
    before?.size !== after.size || [...after].some(([name, each]) => before.get(name) !== each)
  );
}
