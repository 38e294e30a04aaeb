import { setTimeout as sleep } from "node:timers/promises";
import { type Random, SeededRandom } from "../../../src/core/random.ts";
import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { setup as buildEarlierReleases } from "../../support/released-build.ts";
import type { DrilledCluster, DrilledRound, Served } from "../drill.ts";
import type { Evidence } from "../drill-evidence.ts";
import type { DrillKind } from "../drill-kinds.ts";
import { promiseFor } from "./availability-promise.ts";
import { findExcessFencing, findUnavailability } from "./availability-rules.ts";
import type { Machine } from "./lab-machine.ts";
import { FIRST_SETTINGS, Operator } from "./lab-operator.ts";
import {
  type BrokenLink,
  brokenLinks,
  describeLasting,
  drawLastingFault,
  type LastingFault,
} from "./lasting-rounds.ts";
import { movesIn, runsIn } from "./ledger.ts";
import { MachineRoom, type PowerLoss } from "./machine-room.ts";
import { awaitRecovery, checkWriters } from "./recovery.ts";
import { nodeNames, safetyDefinition, WRITERS } from "./safety-definition.ts";
import { pick } from "./safety-faults.ts";

/** A phase lasts this long beyond its bound. A loop of fencing, boot and grace period is shorter. */
const QUIET_MS = 12_000;

/** A link fault that has not been repaired yet. */
interface OpenFault {
  readonly links: readonly BrokenLink[];
  readonly since: number;
}

/** A fenced cluster with one lasting link fault per round. Its availability is judged before the repair. */
export class LastingCluster implements DrilledCluster {
  readonly #kind: DrillKind;
  readonly #room: MachineRoom;

  constructor(kind: DrillKind) {
    this.#kind = kind;
    this.#room = new MachineRoom(kind, (lab) => safetyDefinition(kind, lab, "0"));
  }

  get nodes(): readonly LabNode[] {
    return this.#room.lab.nodes;
  }

  get counts(): Readonly<Record<string, number>> {
    return this.#room.counts;
  }

  async start(): Promise<void> {
    if (this.#kind.oldNodes !== undefined) await buildEarlierReleases();
    this.#room.start();
    await this.#recover();
  }

  rounds(count: number, random: Random): DrilledRound[] {
    return Array.from({ length: count }, () => {
      const fault = drawLastingFault(this.#kind, random);
      return { name: describeLasting(fault), play: () => this.play(fault) };
    });
  }

  /** Breaks the links, plays the event, and repairs the links. Throws on a violation. */
  async play({ name, target: role, event, seed }: LastingFault): Promise<Served> {
    const room = this.#room;
    const random = new SeededRandom(seed);
    const roles = { holder: this.#holder(), dc: (await this.nodes[0]!.report())?.dc };
    room.note(`new round; db is on ${roles.holder}, the DC is ${roles.dc}`);
    const target = room.machine(role === "holder" || role === "dc" ? roles[role] : role)!;
    const links = brokenLinks(name, target.name, nodeNames(this.#kind), random);
    const booting = { none: [], restart: [], boot: [target], "boot-all": room.machines }[event];
    const boots = await this.#shutDown(booting, random);
    const fault = { links, since: Date.now() };
    this.#setLinks(links);
    for (const boot of boots) boot();
    await this.#judgePhase(fault, event === "boot-all" ? undefined : this.#holder());
    if (event === "restart") {
      const { node } = pick(room.machines, random);
      room.note(`the daemon of ${node.name} restarts`);
      node.signal("SIGUSR2");
      await this.#judgePhase(fault, this.#holder());
    }
    const meanwhile = this.#summary(fault);
    this.#setLinks([]);
    const repaired = Date.now();
    await this.#recover();
    return { served: Date.now() - repaired, meanwhile };
  }

  records(): Evidence {
    return { faults: this.#room.journal.join("\n") };
  }

  close(): void {
    this.#room.count("moves of db", movesIn(this.#room.ledger("db")));
    this.#room.close();
  }

  #holder(): string | undefined {
    return this.#room.ledger("db").at(-1)?.node;
  }

  /** Shuts the machines down in random order. Returns the functions that boot them. */
  async #shutDown(machines: readonly Machine[], random: Random): Promise<(() => void)[]> {
    const room = this.#room;
    const left = [...machines];
    const boots: (() => void)[] = [];
    while (left.length > 0) {
      const machine = left.splice(random.below(left.length), 1)[0]!;
      room.note(`${machine.name} is shut down`);
      boots.push(await machine.shutDown());
    }
    if (machines.length === 1) await awaitWrites(room);
    return boots;
  }

  #setLinks(broken: readonly BrokenLink[]): void {
    const { lab } = this.#room;
    this.#room.note(`broken links: ${broken.map((link) => link.join(">")).join(" ") || "none"}`);
    const cuts = broken.map(([from, to]) => [lab.node(from), lab.node(to)] as const);
    this.#room.cut(this, cuts);
  }

  /** Watches the cluster from an event that has just happened until all must be calm. */
  async #judgePhase(fault: OpenFault, holder: string | undefined): Promise<void> {
    const room = this.#room;
    const promise = promiseFor(this.#kind, fault.links, holder);
    room.count(`phases in which service ${promise.service.replace("-", " ")}`);
    const from = Date.now();
    await sleep(promise.boundMs + QUIET_MS);
    const phase = { ...promise, from, to: Date.now() };
    checkWriters(room);
    const outages = WRITERS.map((name) => {
      const problem = findUnavailability(phase, runsIn(room.ledger(name)));
      return problem && `${name} ${problem}`;
    });
    const problem = findExcessFencing(phase, this.#losses(fault)) ?? outages.find(Boolean);
    if (problem !== undefined) throw new Error(`${problem} (${this.#summary(fault)})`);
  }

  #losses({ since }: OpenFault): PowerLoss[] {
    return this.#room.powerLosses.filter(({ at }) => at >= since);
  }

  #summary(fault: OpenFault): string {
    const ledger = this.#room.ledger("db");
    const moves = movesIn(ledger) - movesIn(ledger.filter(({ at }) => at < fault.since));
    const resumed = runsIn(ledger).find(({ from }) => from > fault.since);
    const start = resumed ? `, db started after ${resumed.from - fault.since} ms` : "";
    return `fencings ${this.#losses(fault).length}, moves ${moves}${start}`;
  }

  async #recover(): Promise<void> {
    await awaitRecovery(this.#room, new Operator(this.#room, this.#kind, FIRST_SETTINGS));
  }
}

/** Waits for the next write of each service. */
async function awaitWrites(room: MachineRoom): Promise<void> {
  const since = Date.now();
  const haveWritten = async () => WRITERS.every((name) => room.ledger(name).at(-1)!.at > since);
  await until("the services run on the other nodes", haveWritten);
}
