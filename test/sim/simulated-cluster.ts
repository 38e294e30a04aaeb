import { SeededRandom } from "../../src/core/random.ts";
import type { Instant, Millis } from "../../src/core/units.ts";
import type { HostProbe } from "../../src/messaging/peers/messaging-context.ts";
import type { GuardEntry } from "../../src/model/agents/operation.ts";
import { AgentWorld } from "./agent-world.ts";
import { type Checker, InvariantViolation, type NodeObservation } from "./checkers/checker.ts";
import type { ComposedDaemon, Transmit } from "./composed-daemon.ts";
import { CrashingDisk } from "./crashing-disk.ts";
import { EventQueue } from "./event-queue.ts";
import { FaultyNetwork, type NetworkWeather } from "./faulty-network.ts";
import { HostNetwork, linkAddress } from "./host-network.ts";
import { NodeClock } from "./node-clock.ts";
import { PowerPlant } from "./power-plant.ts";
import { SimulatedHost } from "./simulated-host.ts";
import { TieBreakers } from "./simulated-tie-breakers.ts";
import { addressIn } from "./things.ts";
import { Trace } from "./trace.ts";

/** A daemon, and a way to look into it. */
export interface ObservedDaemon {
  readonly daemon: ComposedDaemon;
  observe(): NodeObservation;
}

export interface ClusterOptions {
  readonly names: readonly string[];
  readonly links: number;
  readonly seed: number;
  /** Another cluster on the same network, and the number from which this one's hosts count on. */
  readonly beside?: { readonly cluster: SimulatedCluster; readonly firstNumber: number };
  readonly newDaemon: (host: SimulatedHost, incarnation: number) => ObservedDaemon;
  readonly checkers: readonly Checker[];
  readonly weather?: NetworkWeather;
  readonly guardGraceMs?: Millis;
  /** How many lines of the trace to keep; 0: none. */
  readonly traceLimit?: number;
}

/** Gives the power plant its own random sequence. */
const POWER_SEED = 0x5eed;
const TIE_SEED = 0x71e5;

interface Origin {
  readonly address: string;
  readonly port: number;
}

/** The default UDP port. */
const PORT = 7700;

const BETWEEN_CLUSTERS_MS: Millis = 0.5;

/** The address of a host on a link. */
export function addressOf(names: readonly string[], name: string, link: number): string {
  return linkAddress(names.indexOf(name) + 1, link);
}

/** A whole cluster on virtual time. Everything that happens in it follows from its seed. */
export class SimulatedCluster {
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  readonly trace: Trace;
  readonly network: FaultyNetwork;
  readonly power: PowerPlant;
  readonly tieBreakers: TieBreakers;
  readonly hosts: readonly SimulatedHost[];
  readonly links: number;
  readonly #options: ClusterOptions;
  readonly #observers = new Map<ComposedDaemon, () => NodeObservation>();
  readonly #addresses = new Map<string, string>();
  /** Where a datagram of a host on a link comes from. */
  readonly #origins = new Map<string, readonly Origin[]>();
  /** The port from and to which each host sent last. */
  readonly #ports = new Map<string, number | undefined>();
  /** Others on the same network. */
  readonly #neighbours: SimulatedCluster[] = [];
  readonly #byName: ReadonlyMap<string, SimulatedHost>;
  /** Those who look at every step, which is what costs. */
  readonly #watchful: readonly Checker[];
  /** The number of faults that the schedule has injected. */
  faults = 0;
  #steps = 0;
  /** All faults have ended: what still goes on of one must stop. */
  isHealed = false;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.queue = options.beside?.cluster.queue ?? new EventQueue();
    this.links = options.links;
    this.random = new SeededRandom(options.seed);
    this.trace =
      options.beside?.cluster.trace.forCopy() ??
      new Trace(options.traceLimit ?? 0, () => this.queue.now);
    this.#watchful = options.checkers.filter((checker) => checker.afterStep !== undefined);
    const { names } = options;
    for (const name of names) this.#takeAddresses(name, this.#firstNumberOf(name));
    this.network = new FaultyNetwork(
      this.queue,
      this.#fork(),
      names,
      (to, link, sender, ...datagram) => {
        const { address } = this.#origins.get(sender)![link]!;
        const port = this.#ports.get(sender) ?? PORT;
        this.#receive(to, link, { address, port }, ...datagram);
      },
    );
    if (options.weather !== undefined) this.network.weather = options.weather;
    this.network.hasCarrier = (name, link) => this.host(name).network.hasCarrier(`eth${link}`);
    this.tieBreakers = new TieBreakers(this.queue, new SeededRandom(options.seed ^ TIE_SEED));
    this.hosts = names.map((name) => this.#newHost(name));
    this.#byName = new Map(this.hosts.map((host) => [host.name, host]));
    const random = new SeededRandom(options.seed ^ POWER_SEED);
    this.power = new PowerPlant(this.queue, random, names, (name) => this.host(name));
    if (options.beside !== undefined) {
      this.#neighbours.push(options.beside.cluster);
      options.beside.cluster.#neighbours.push(this);
    }
  }

  #firstNumberOf(name: string): number {
    return (this.#options.beside?.firstNumber ?? 1) + this.#options.names.indexOf(name);
  }

  #takeAddresses(name: string, number: number): void {
    const origins = Array.from({ length: this.links }, (_, link) => {
      return { address: linkAddress(number, link), port: PORT };
    });
    for (const { address } of origins) this.#addresses.set(address, name);
    this.#origins.set(name, origins);
  }

  /** Hosts get other addresses, all at once: they may take over each other's. */
  renumber(numbers: ReadonlyMap<string, number>): void {
    for (const name of numbers.keys()) {
      for (const { address } of this.#origins.get(name)!) this.#addresses.delete(address);
    }
    for (const [name, number] of numbers) {
      this.trace.tell(name, () => `has the addresses of number ${number}`);
      this.#takeAddresses(name, number);
      this.host(name).network.renumber(number);
    }
  }

  /** The addresses of a host between the nodes, one for each link. */
  addressesOf(name: string): readonly string[] {
    return this.#origins.get(name)!.map(({ address }) => address);
  }

  /** A generator of its own, so that one part's draws don't shift another's. */
  #fork(): SeededRandom {
    return new SeededRandom(this.random.below(2 ** 48));
  }

  #newHost(name: string): SimulatedHost {
    const { queue, trace } = this;
    const random = this.#fork();
    const clock = new NodeClock(
      random.below(1_000_000),
      random.below(200) - 100,
      random.below(2_000) - 1_000,
    );
    const world = new AgentWorld(name, queue, this.#fork());
    const network = new HostNetwork(this.#firstNumberOf(name), this.links);
    const host: SimulatedHost = new SimulatedHost({
      name,
      queue,
      clock,
      trace,
      disk: new CrashingDisk(queue, this.#fork()),
      world,
      network,
      guardGraceMs: this.#options.guardGraceMs ?? 1_000,
      factory: (_, incarnation) => this.#newDaemon(host, incarnation),
      transmit: (from, output) => this.#transmit(from, output),
      probeHost: (from, output) => this.#probeHost(from, output),
      callDevice: (from, command, done) => {
        this.#check((checker) => checker.onDevice?.(host, command, this));
        return this.power.call(from, command, done);
      },
      askTieBreaker: (from, ask, done) => this.tieBreakers.ask(from, ask, done),
      onStep: (hasChanged) => this.#afterStep(host, hasChanged),
      onEvent: (event) => this.#onHostEvent(host, event),
    });
    world.hasCarrier = (address) => network.serves(address);
    network.onChange = () => host.tellNetwork();
    world.onChange = (thing, isActive) => {
      if (addressIn(thing) !== undefined) host.tellNetwork();
      this.#check((checker) => checker.onActive?.(host, thing, isActive));
    };
    world.onPromoted = (thing, isPromoted) =>
      this.#check((checker) => checker.onPromoted?.(host, thing, isPromoted));
    world.onRun = (command) => this.#check((checker) => checker.onRun?.(host, command));
    world.onOutcome = (command, outcome) =>
      this.#check((checker) => checker.onOutcome?.(host, command, outcome));
    return host;
  }

  #newDaemon(host: SimulatedHost, incarnation: number): ComposedDaemon {
    const { daemon, observe } = this.#options.newDaemon(host, incarnation);
    this.#observers.set(daemon, observe);
    daemon.onCommand = (command) => this.#check((checker) => checker.onCommand?.(host, command));
    daemon.onPeerEvent = (event) => this.#check((checker) => checker.onPeerEvent?.(host, event));
    return daemon;
  }

  #onHostEvent(host: SimulatedHost, event: HostEvent): void {
    switch (event.kind) {
      case "daemon-ended":
        this.#observers.delete(event.daemon);
        this.#check((checker) => checker.onDaemonEnd?.(host));
        break;
      case "power-off":
        this.#check((checker) => checker.onPowerOff?.(host));
        break;
      case "disk-lost":
        this.#check((checker) => checker.onDiskLost?.(host));
        break;
      case "guardian-stop":
        this.#check((checker) => checker.onGuardianStop?.(host, event.entry));
        break;
    }
  }

  #transmit(from: string, { link, to, bytes }: Transmit): void {
    const origin = this.#origins.get(from)![link]!;
    if (this.host(from).daemon?.isBoundTo(origin.address, link) !== true) return;
    this.#ports.set(from, this.host(from).daemon?.port);
    const target = to === "group" ? to : this.#addresses.get(to.address);
    if (target !== undefined) this.network.send(from, link, target, bytes);
    if (to !== "group" && target !== undefined) return;
    for (const neighbour of this.#neighbours) neighbour.#overhear(link, origin, to, bytes);
  }

  /** The kernel of a host that has power answers, whatever its daemon does. */
  #probeHost(from: string, { node, link, to, bytes, asksHost }: HostProbe): void {
    const name = this.#addresses.get(to.address);
    if (name === undefined) return;
    const [asker, host] = [this.host(from), this.host(name)];
    const { daemon } = asker;
    if (daemon?.isBoundTo(this.addressesOf(from)[link]!, link) !== true) return;
    this.network.probeHost(from, link, name, bytes, () => {
      if (asker.daemon !== daemon || !host.isOn || host.daemon?.isCutOff(host.now())) return;
      const answer = host.daemon?.isBoundTo(to.address, link) ? "runs" : "no-daemon";
      if (asksHost || answer === "no-daemon")
        asker.deliver({ kind: "host-probe-answered", node, answer });
    });
  }

  /** Delivers a datagram from another cluster, without network faults. */
  #overhear(link: number, from: Origin, to: Origin | "group", bytes: Uint8Array): void {
    if (link >= this.links) return;
    const one = to === "group" ? undefined : this.#addresses.get(to.address);
    const targets = to === "group" ? this.#options.names : one === undefined ? [] : [one];
    for (const name of targets) {
      this.queue.after(BETWEEN_CLUSTERS_MS, () =>
        this.#receive(name, link, from, bytes, to === "group"),
      );
    }
  }

  #receive(name: string, link: number, from: Origin, bytes: Uint8Array, isByGroup: boolean): void {
    const host = this.host(name);
    const { address } = this.#origins.get(name)![link]!;
    if (host.daemon?.isBoundTo(address, link) !== true) return;
    if ((host.daemon.port ?? PORT) !== from.port) return;
    host.deliver({ kind: "datagram", link, from, bytes, isByGroup });
  }

  /** A step that the main thread had no part in has changed nothing that a checker could see. */
  #afterStep(host: SimulatedHost, hasChanged: boolean): void {
    this.#steps++;
    const seen = hasChanged ? this.observe(host) : undefined;
    if (seen === undefined) return;
    for (const checker of this.#watchful) this.#report(checker, checker.afterStep?.(host, seen));
  }

  /** For a test in which a person does it. */
  foundAnew(): void {
    this.#check((checker) => checker.onFoundedAnew?.());
  }

  #check(ask: (checker: Checker) => string | undefined): void {
    for (const checker of this.#options.checkers) this.#report(checker, ask(checker));
  }

  #report(checker: Checker, problem: string | undefined): void {
    if (problem === undefined) return;
    throw new InvariantViolation(checker.name, this.queue.now, problem);
  }

  /** Steps of all daemons so far. */
  get steps(): number {
    return this.#steps;
  }

  host(name: string): SimulatedHost {
    return this.#byName.get(name)!;
  }

  observe(host: SimulatedHost): NodeObservation | undefined {
    return host.daemon === undefined ? undefined : this.#observers.get(host.daemon)?.();
  }

  startAll(): void {
    for (const host of this.hosts) host.startDaemon();
  }

  runFor(span: Millis): void {
    const end = this.queue.now + span;
    while (this.queue.runNext(end)) {}
  }

  /** Runs until the condition holds, looked at every so often; false if time is up before. */
  runUntil(condition: () => boolean, within: Millis, every: Millis = 50): boolean {
    const end = this.queue.now + within;
    while (this.queue.now < end) {
      if (condition()) return true;
      this.runFor(Math.min(every, end - this.queue.now));
    }
    return condition();
  }

  /** The last word of every checker. */
  checkEnd(): void {
    this.#check((checker) => checker.atEnd?.(this));
  }
}

/** A host event other than the daemon's own outputs. */
export type HostEvent =
  | { readonly kind: "daemon-ended"; readonly daemon: ComposedDaemon }
  | { readonly kind: "power-off" }
  | { readonly kind: "disk-lost" }
  | { readonly kind: "guardian-stop"; readonly entry: GuardEntry };

export type { Instant };
