import type { Machine } from "../core/machine.ts";
import { textHash } from "../core/text-hash.ts";
import { earliest, Timers } from "../core/timers.ts";
import type { Instant, Millis, WallTime } from "../core/units.ts";
import type { ForwardingTable } from "../model/forwarding.ts";
import {
  type ServerSettings,
  type ServiceSettings,
  serverId,
  serviceAttribute,
} from "../model/service-definition.ts";
import type { ServiceStanding } from "../model/service-standing.ts";
import { BalancedService, isAskedAlike } from "./balanced-service.ts";
import type { BalancerInput, BalancerOutput, TakenOut } from "./balancer-events.ts";
import { ReachReports } from "./reach-reports.ts";

export interface BalancerOptions {
  readonly self: string;
  /** Whether that resource is active on this node. */
  readonly holds: (resource: string) => boolean;
  readonly wall: () => WallTime;
}

interface KnownServer {
  readonly id: string;
  readonly service: string;
  readonly server: ServerSettings;
}

/** `textHash` gives one of so many numbers. */
const HASHES = 2 ** 32;

/** The longest pause between the first checks of two servers. */
const FIRST_GAP_MS: Millis = 20;

/**
 * The load balancing of a node: checks the servers of every service, and decides what the kernel forwards.
 *
 * 1. Every node that runs resources does so, whether or not it holds the address: a node that takes over has the table
 *    in force already.
 * 2. A server is checked every `interval`, and one check of it runs at a time. Servers take turns, and nodes
 *    are not in step.
 * 3. `ServerHealth` turns results into states, `server-weights` turns states into shares.
 * 4. A service is forwarded once each of its servers was checked. Until that is true of all services of
 *    the first definition, the kernel keeps the table of the previous daemon.
 * 5. The number of servers that it reaches, or their weight, becomes a node attribute, by the rules of `ReachReports`; 0 if the
 *    kernel can't forward the service.
 */
export class Balancer implements Machine<BalancerInput, BalancerOutput> {
  readonly #options: BalancerOptions;
  readonly #services = new Map<string, BalancedService>();
  /** Of all services, by `serverId`. */
  #servers: ReadonlyMap<string, KnownServer> = new Map();
  /** When a server is checked next, by `serverId`. */
  readonly #timers = new Timers();
  /** Checks that have not ended, by the server. */
  readonly #runs = new Map<string, number>();
  readonly #reach = new ReachReports();
  #takenOut: ReadonlyMap<string, TakenOut> = new Map();
  /** Services that the kernel of this node can't forward. */
  #unforwarded: ReadonlySet<string> = new Set();
  #lastRunId = 0;
  #hasBegun = false;
  #forwarded: string | undefined;
  #standing: readonly ServiceStanding[] = [];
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

  step(now: Instant, input: BalancerInput): readonly BalancerOutput[] {
    switch (input.kind) {
      case "configure":
        return [...this.#configure(now, input.services), ...this.#settle(now)];
      case "taken-out":
        this.#takenOut = input.servers;
        return this.#takeOut() ? this.#settle(now) : [];
      case "resources-changed":
        return [...this.#services.values()].flatMap((service) => this.#reportReach(now, service));
      case "forwarding": {
        const lost = input.services.filter(({ by }) => by === "nothing").map(({ name }) => name);
        const isNew = lost.join(" ") !== [...this.#unforwarded].join(" ");
        this.#unforwarded = new Set(lost);
        return isNew ? this.#settle(now) : [];
      }
      case "checked": {
        const { id, runId } = input.run;
        if (this.#runs.get(id) !== runId) return [];
        this.#runs.delete(id);
        const [service = "", server = ""] = id.split("/");
        const balanced = this.#services.get(service);
        const isNew = balanced?.take(server, input.result) === true;
        const retryMs = input.result.ok ? undefined : balanced?.retryMs(server);
        if (retryMs !== undefined) {
          this.#timers.set(id, Math.min(now + retryMs, this.#timers.deadline(id) ?? Infinity));
        }
        return isNew ? this.#settle(now) : [];
      }
      case "tick":
        return this.#tick(now);
    }
  }

  #configure(now: Instant, services: readonly ServiceSettings[]): BalancerOutput[] {
    const gone = [...this.#services.keys()].filter((name) => {
      return services.every((each) => each.name !== name);
    });
    const before = new Map(this.#services);
    this.#services.clear();
    for (const settings of services) {
      const known = before.get(settings.name);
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
    const before = this.#servers;
    const entries = [...this.#services.values()].flatMap(
      ({ settings: { name: service, servers } }) =>
        servers.map((server) => ({ id: serverId(service, server.name), service, server })),
    );
    this.#servers = new Map(entries.map((each) => [each.id, each]));
    const isAsBefore = ({ id, server }: KnownServer) => {
      const known = before.get(id);
      return known !== undefined && isAskedAlike(known.server, server);
    };
    const fresh = entries.filter((each) => !isAsBefore(each));
    const gone = [...before.keys()].filter((id) => !this.#servers.has(id));
    for (const id of [...gone, ...fresh.map((each) => each.id)]) {
      this.#timers.clear(id);
      this.#runs.delete(id);
    }
    for (const [index, { id, server }] of fresh.entries()) {
      if (server.check === undefined) continue;
      const gap = Math.min(FIRST_GAP_MS, server.check.intervalMs / fresh.length);
      this.#timers.set(id, now + index * gap);
    }
  }

  #takeOut(): boolean {
    const changed = [...this.#services.values()].map((each) => each.takeOut(this.#takenOut));
    return changed.includes(true);
  }

  #tick(now: Instant): BalancerOutput[] {
    const due = this.#timers.takeExpired(now).flatMap((id) => this.#servers.get(id) ?? []);
    const outputs = due.flatMap((each) => this.#check(now, each));
    const isLater = now >= Math.min(this.#reach.nextDeadline() ?? now + 1, this.#stepAt ?? now + 1);
    return isLater ? [...outputs, ...this.#settle(now)] : outputs;
  }

  #check(
    now: Instant,
    { id, service, server: { check, name, address, port } }: KnownServer,
  ): BalancerOutput[] {
    if (check === undefined) return [];
    const isFirst = this.#services.get(service)?.isChecked(name) === false;
    // After the first check each server finds its own place in the interval, on every node another one.
    const wait = isFirst ? 0.5 + textHash(`${this.#options.self} ${id}`) / HASHES / 2 : 1;
    this.#timers.set(id, now + check.intervalMs * wait);
    if (this.#runs.has(id)) return [];
    this.#lastRunId += 1;
    this.#runs.set(id, this.#lastRunId);
    const server = { name, address, port };
    return [{ kind: "check-server", run: { id, runId: this.#lastRunId, check, server } }];
  }

  /** What follows for the kernel, the other nodes, and people. */
  #settle(now: Instant): BalancerOutput[] {
    const outputs: BalancerOutput[] = [];
    const services = [...this.#services.values()];
    for (const service of services) {
      const { resource } = service.settings;
      for (const told of service.judge(now, this.#options.wall())) {
        outputs.push({ kind: "news", ...told, resource });
      }
      outputs.push(...this.#reportReach(now, service));
    }
    const steps = services.flatMap((service) => service.nextStep(now) ?? []);
    this.#stepAt = earliest(steps);
    return [...outputs, ...this.#forward(now, services), ...this.#reportStanding(now, services)];
  }

  #reportReach(
    now: Instant,
    { settings, isReady, strength, fullStrength, patienceMs }: BalancedService,
  ): BalancerOutput[] {
    if (!isReady) return [];
    const isHolder = this.#options.holds(settings.resource);
    const facts = { isHolder, of: fullStrength, patienceMs };
    // A service that this kernel can't forward reaches no server, even if all are up.
    const reached = this.#unforwarded.has(settings.name) ? 0 : strength;
    const count = this.#reach.report(now, settings.name, reached, facts);
    if (count === undefined) return [];
    return [{ kind: "attribute", name: serviceAttribute(settings.name), value: String(count) }];
  }

  #forward(now: Instant, services: readonly BalancedService[]): BalancerOutput[] {
    this.#hasBegun ||= services.every(({ isReady }) => isReady);
    if (!this.#hasBegun) return [];
    const ready = services.filter(({ isReady }) => isReady);
    const table: ForwardingTable = { services: ready.map((service) => service.forwarded(now)) };
    const text = JSON.stringify(table);
    if (text === this.#forwarded) return [];
    this.#forwarded = text;
    return [{ kind: "forward", table }];
  }

  #reportStanding(now: Instant, services: readonly BalancedService[]): BalancerOutput[] {
    const standing = services.map((service) => service.standing(now));
    const isSame = standing.length === this.#standing.length;
    if (isSame && standing.every((each, index) => each === this.#standing[index])) return [];
    this.#standing = standing;
    return [{ kind: "standing", services: standing }];
  }
}
