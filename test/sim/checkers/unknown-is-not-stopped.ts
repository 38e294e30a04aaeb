import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
} from "../../../src/model/agents/operation.ts";
import type { FencingRecord } from "../../../src/model/cluster/cib.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { addressIn, thingOf } from "../things.ts";
import type { Checker, NodeObservation } from "./checker.ts";

const RC_NOT_RUNNING = 7;
/** Says nothing of what runs, unless the host has booted since. */
const RC_NOT_INSTALLED = 5;

/**
 * An exclusive resource is not started while it may still run elsewhere: after a start it may run
 * on that host until a stop there succeeded, a probe said that it doesn't run, the guardian of a dead
 * daemon stopped it, or the host has lost its power and a fencing or confirmation is in a CIB since. Stricter
 * than what is really active: here a lucky guess counts as a fault.
 *
 * A resource that has been deleted cannot be probed. For that, it is enough that the host has booted and joined.
 */
export class UnknownIsNotStopped implements Checker {
  readonly name = "unknown-is-not-stopped";
  readonly #exclusive: (thing: string) => boolean;
  /** Maps each started thing (`thingOf`) to the hosts where it may be running. */
  readonly #mayRun = new Map<string, Set<string>>();
  /** Hosts that lost their power, of which nobody has proved that yet. */
  readonly #unproved = new Map<string, Set<string>>();
  /** Fencing records seen already, in any CIB. */
  readonly #records = new Set<string>();
  readonly #lastSeen = new Map<string, readonly FencingRecord[]>();
  /** The text of each host's definition. */
  readonly #definitions = new Map<string, string>();
  /** The things that the definition named literally at their start. Only their deletion shows in its text. */
  readonly #named = new Set<string>();

  constructor(exclusive: (thing: string) => boolean) {
    this.#exclusive = exclusive;
  }

  afterStep(host: SimulatedHost, seen: NodeObservation): undefined {
    const text = seen.cib?.definition?.text;
    if (text !== undefined) this.#definitions.set(host.name, text);
    if (text !== undefined && seen.dc !== "") this.#forgetDeleted(host.name);
    const records = seen.cib?.fencing;
    if (records === undefined || this.#lastSeen.get(host.name) === records) return;
    this.#lastSeen.set(host.name, records);
    for (const record of records) {
      const isOff = record.outcome === "succeeded" || record.outcome === "confirmed-by-operator";
      if (!isOff || this.#records.has(record.id)) continue;
      this.#records.add(record.id);
      this.#proved(record.target);
    }
  }

  #forgetDeleted(host: string): void {
    const lost = this.#unproved.get(host);
    for (const thing of lost ?? []) {
      if (!this.#named.has(thing) || this.#isNamed(host, thing)) continue;
      this.#hostsOf(thing).delete(host);
      lost?.delete(thing);
    }
  }

  #isNamed(host: string, thing: string): boolean {
    const name = RegExp.escape(addressIn(thing) ?? thing);
    return new RegExp(`(?<![\\w.-])${name}(?![\\w.-])`).test(this.#definitions.get(host) ?? "");
  }

  #proved(target: string): void {
    for (const thing of this.#unproved.get(target) ?? []) this.#hostsOf(thing).delete(target);
    this.#unproved.delete(target);
  }

  onRun(host: SimulatedHost, command: AgentCommand): string | undefined {
    const thing = thingOf(command);
    if (command.action !== "start" || thing === undefined || !this.#exclusive(thing)) {
      return undefined;
    }
    const hosts = this.#hostsOf(thing);
    const others = [...hosts].filter((name) => name !== host.name).sort();
    hosts.add(host.name);
    if (this.#isNamed(host.name, thing)) this.#named.add(thing);
    this.#unproved.get(host.name)?.delete(thing);
    if (others.length === 0) return undefined;
    return `${thing} is started on ${host.name}, and may still run on ${others.join(", ")}`;
  }

  onOutcome(host: SimulatedHost, command: AgentCommand, outcome: AgentOutcome): undefined {
    const { action } = command;
    const thing = thingOf(command);
    const stopped = action === "stop" && outcome.rc === 0;
    if (thing === undefined) return;
    const hasBooted = this.#unproved.get(host.name)?.has(thing) === true;
    const absent = outcome.rc === RC_NOT_RUNNING || (outcome.rc === RC_NOT_INSTALLED && hasBooted);
    if (stopped || (action === "monitor" && absent)) this.#hostsOf(thing).delete(host.name);
  }

  onPowerOff(host: SimulatedHost): undefined {
    const ran = [...this.#mayRun].filter(([, hosts]) => hosts.has(host.name));
    this.#unproved.set(host.name, new Set(ran.map(([thing]) => thing)));
  }

  onGuardianStop(host: SimulatedHost, entry: GuardEntry): undefined {
    const thing = thingOf(entry);
    if (thing !== undefined) this.#hostsOf(thing).delete(host.name);
  }

  #hostsOf(thing: string): Set<string> {
    const hosts = this.#mayRun.get(thing) ?? new Set();
    this.#mayRun.set(thing, hosts);
    return hosts;
  }
}
