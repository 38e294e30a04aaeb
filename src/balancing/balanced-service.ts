import { earliest } from "../core/timers.ts";
import type { Instant, Millis, WallTime } from "../core/units.ts";
import {
  quorumStrength,
  type ServerSettings,
  type ServiceSettings,
  serverId,
} from "../model/definition/service-definition.ts";
import type { ForwardedService, ServiceForwarding } from "../model/network/forwarding.ts";
import type {
  ForwardingFault,
  ServerState,
  ServiceStatus,
} from "../model/network/service-health.ts";
import type { ServiceFact } from "../model/reports/timeline-fact.ts";
import { forwardingWords } from "../model/text/forwarding-words.ts";
import { type LoggedFact, loggedFact } from "../model/text/timeline-words.ts";
import type { CheckResult, TakenOut } from "./balancer-events.ts";
import { ServerHealth } from "./server-health.ts";
import {
  type BalancedServer,
  forwardedService,
  hasQuorum,
  pausedService,
  shownShares,
  workingServers,
} from "./server-weights.ts";

/** The number of steps in a slow start. */
const STEPS = 10;

interface Server {
  readonly settings: ServerSettings;
  readonly health: ServerHealth;
  takenOut: TakenOut | undefined;
  /** The reported state, as of the last call of `judge`. */
  state: ServerState;
  since: WallTime;
  /** The beginning of its slow start; undefined if it gets its full share. */
  startedAt: Instant | undefined;
}

/** One service and its servers as this node sees them. */
export class BalancedService {
  readonly settings: ServiceSettings;
  readonly #servers: Map<string, Server>;
  #isReady = false;
  #hasQuorum = false;
  /** The last reported state; undefined before the first report. */
  #wasWorking: boolean | undefined;
  #standing: ServiceStatus | undefined;
  #forwarded: ForwardedService | undefined;

  /** Servers keep their state from `before`, even under a new name or with a new check. */
  constructor(settings: ServiceSettings, before: BalancedService | undefined, wall: WallTime) {
    this.settings = settings;
    this.#isReady = before?.isReady ?? false;
    if (before !== undefined) {
      this.#wasWorking = before.#wasWorking;
      this.#hasQuorum = before.#hasQuorum;
      this.#forwarded = before.#forwarded;
    }
    const known = before === undefined ? [] : [...before.#servers.values()];
    this.#servers = new Map(
      settings.servers.map((server) => {
        const same =
          known.find(
            ({ settings: old }) => old.name === server.name && isSameServer(old, server),
          ) ?? known.find(({ settings: old }) => isSameServer(old, server));
        if (same !== undefined) {
          return [
            server.name,
            { ...same, settings: server, health: same.health.withCheck(server.check) },
          ];
        }
        const health = new ServerHealth(server.check);
        const rest = { takenOut: undefined, since: wall, startedAt: undefined };
        return [server.name, { settings: server, health, state: health.state, ...rest }];
      }),
    );
  }

  /** Every server was checked once: before that, it is unknown which ones can serve. */
  get isReady(): boolean {
    this.#isReady ||= [...this.#servers.values()].every(({ health }) => health.state !== "unknown");
    return this.#isReady;
  }

  /**
   * The number or weight of the working servers. Within the hysteresis, it is clamped to its
   * previous side of the quorum.
   */
  get strength(): number {
    const { quorum } = this.settings;
    const strength = quorumStrength(this.settings, this.#working);
    return this.#hasQuorum ? Math.max(strength, quorum) : Math.min(strength, quorum - 1);
  }

  get #working(): readonly ServerSettings[] {
    return workingServers(this.#balanced(0));
  }

  /** The value of `strength` when all servers work. */
  get fullStrength(): number {
    return quorumStrength(this.settings, this.settings.servers);
  }

  /** The longest delay before another node sees the same change. */
  get patienceMs(): Millis {
    const spans = this.settings.servers.map(({ check }) => {
      return check === undefined ? 0 : check.intervalMs + check.timeoutMs;
    });
    return Math.max(0, ...spans) + 1_000;
  }

  /** Applies the drain and disable overrides; returns true if any changed. */
  takeOut(servers: ReadonlyMap<string, TakenOut>): boolean {
    let isNew = false;
    for (const [name, server] of this.#servers) {
      const takenOut = servers.get(serverId(this.settings.name, name));
      isNew ||= server.takenOut !== takenOut;
      server.takenOut = takenOut;
    }
    return isNew;
  }

  isChecked(name: string): boolean {
    return this.#servers.get(name)?.health.state !== "unknown";
  }

  /** The check interval for a suspected server. */
  retryMs(name: string): Millis | undefined {
    const { health, settings } = this.#servers.get(name) ?? {};
    return health?.state === "suspected" ? settings?.check?.retryMs : undefined;
  }

  /** Counts the result of a check; returns true if the state or its reason changed. */
  take(name: string, result: CheckResult): boolean {
    const { health, settings } = this.#servers.get(name) ?? {};
    if (health === undefined || settings?.check === undefined) return false;
    const before = health.detail;
    return health.take(settings.check, result) || before !== health.detail;
  }

  /** Updates the state of every server; returns the changes worth reporting. */
  judge(now: Instant, wall: WallTime): LoggedFact<ServiceFact>[] {
    const news: LoggedFact<ServiceFact>[] = [];
    const wasReady = this.#isReady;
    for (const server of this.#servers.values()) {
      const state = server.takenOut === undefined ? server.health.state : "maintenance";
      const before = server.state;
      if (state === before) continue;
      server.state = state;
      server.since = wall;
      const isBack = state === "up" && before !== "suspected" && wasReady;
      if (isBack) server.startedAt = now;
      else if (state !== "up" && state !== "suspected") server.startedAt = undefined;
      // Overrides are recorded elsewhere, and a first success is not worth logging.
      const isExpected = state === "up" && (before === "unknown" || before === "maintenance");
      if (state !== "maintenance" && !isExpected) news.push(this.#changeNews(server));
    }
    const strength = quorumStrength(this.settings, this.#working);
    this.#hasQuorum = hasQuorum(this.settings, strength, this.#hasQuorum);
    return [...news, ...this.#quorumNews()];
  }

  #changeNews({ settings, state, health }: Server): LoggedFact<ServiceFact> {
    const names = { service: this.settings.name, server: settings.name };
    const why = health.detail === undefined ? {} : { detail: health.detail };
    const fact = { code: "SERVER_CHANGED", ...names, state, ...why } as const;
    return loggedFact(state === "down" ? "warn" : "info", "server", fact, { ...names, state });
  }

  #quorumNews(): LoggedFact<ServiceFact>[] {
    const { name: service, quorum, quorumWeight, servers, sorry } = this.settings;
    const isWorking = this.#hasQuorum;
    if (!this.isReady || isWorking === this.#wasWorking) return [];
    const isFirst = this.#wasWorking === undefined;
    this.#wasWorking = isWorking;
    if (isWorking && isFirst) return [];
    const code = isWorking ? "SERVICE_WORKS" : "SERVICE_FAILED";
    const isSorry = !isWorking && sorry !== undefined;
    const working = this.#working.length;
    const weight =
      quorumWeight === undefined ? {} : { weight: quorumStrength(this.settings, this.#working) };
    const figures = { working, servers: servers.length, quorum, ...weight, isSorry };
    const fact = { code, service, ...figures } as const;
    const level = isWorking ? "info" : "error";
    return [loggedFact(level, "service", fact, { service, working, quorum })];
  }

  /** The time of the next slow-start step, if any. */
  nextStep(now: Instant): Instant | undefined {
    const stepMs = this.settings.slowStartMs / STEPS;
    const next = [...this.#servers.values()].flatMap(({ startedAt }) => {
      if (startedAt === undefined || now >= startedAt + this.settings.slowStartMs) return [];
      return startedAt + stepMs * (Math.floor((now - startedAt) / stepMs) + 1);
    });
    return earliest(next);
  }

  /** Returns the same object as long as nothing has changed. */
  forwarded(now: Instant): ForwardedService {
    const forwarded = this.isReady
      ? forwardedService(this.settings, this.#balanced(now), this.#isSorry)
      : pausedService(this.settings);
    if (JSON.stringify(forwarded) !== JSON.stringify(this.#forwarded)) this.#forwarded = forwarded;
    return this.#forwarded!;
  }

  /** The sorry server gets the connections. */
  get #isSorry(): boolean {
    return this.settings.sorry !== undefined && this.isReady && !this.#hasQuorum;
  }

  /** The same object as long as nothing has changed. */
  standing(now: Instant, kernel: ServiceForwarding | undefined): ServiceStatus {
    const balanced = this.#balanced(now);
    const { name, quorumWeight } = this.settings;
    const isSorry = this.#isSorry;
    const weights = isSorry ? [] : shownShares(this.settings, balanced);
    const servers = [...this.#servers.values()].map(
      ({ settings, state, since, health }, index) => ({
        ...{ name: settings.name, state, since, weight: weights[index] ?? 0 },
        ...(health.detail === undefined ? {} : { detail: health.detail }),
      }),
    );
    const faults = kernel === undefined ? [] : faultsOf(kernel);
    const standing = {
      name,
      servers,
      ...(faults.length > 0 && { faults }),
      ...(isSorry ? { isSorry } : {}),
      ...(quorumWeight && { hasQuorum: this.#hasQuorum }),
    };
    if (JSON.stringify(standing) !== JSON.stringify(this.#standing)) this.#standing = standing;
    return this.#standing!;
  }

  #balanced(now: Instant): BalancedServer[] {
    const { slowStartMs } = this.settings;
    return [...this.#servers.values()].map(({ settings, state, takenOut, health, startedAt }) => {
      const isWell = health.state === "up" || health.state === "suspected";
      const passed = startedAt === undefined ? slowStartMs : now - startedAt;
      const step = Math.floor((passed / Math.max(1, slowStartMs)) * STEPS) + 1;
      const part = passed >= slowStartMs ? 1 : step / STEPS;
      const isDraining = takenOut === "drain" && isWell;
      return { settings, state, isDraining, isRefused: health.isRefused, part };
    });
  }
}

/** Returns the remarks that mean failing clients. */
function faultsOf({ name, by, remarks }: ServiceForwarding): ForwardingFault[] {
  return remarks
    .filter(
      ({ code }) => by === "nothing" || ["FIREWALL", "REFUSED", "SETTING_REFUSED"].includes(code),
    )
    .map((remark) => ({ code: remark.code, ...forwardingWords(name, remark) }));
}

function isSameServer(a: ServerSettings, b: ServerSettings): boolean {
  return a.address === b.address && a.port === b.port;
}
