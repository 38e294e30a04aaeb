import { setTimeout as sleep } from "node:timers/promises";
import { type Random, SeededRandom } from "../../../src/core/random.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { setup as buildEarlierReleases } from "../../support/released-build.ts";
import type { DrilledCluster, DrilledRound, Served } from "../drill.ts";
import type { Evidence } from "../drill-evidence.ts";
import type { DrillKind } from "../drill-kinds.ts";
import type { Machine } from "./lab-machine.ts";
import { FIRST_SETTINGS, Operator } from "./lab-operator.ts";
import { movesIn } from "./ledger.ts";
import { MachineRoom } from "./machine-room.ts";
import { isPaged, lastingOutages } from "./pager.ts";
import { awaitRecovery } from "./recovery.ts";
import { GRACE_MS, safetyDefinition } from "./safety-definition.ts";
import { FAULTS } from "./safety-faults.ts";
import { describePlanned, drawRound, type Operation, type PlannedFault } from "./safety-rounds.ts";

const COMMANDS_PER_ROUND = 3;

/** The operator never stops these. */
const ALWAYS_WANTED = ["db", "replica"];

/** The state of one round that its faults share. */
interface RoundState {
  readonly roles: Readonly<Record<string, Machine | undefined>>;
  readonly damaged: Set<Machine>;
  /** Resolves when timed faults stop waiting for their operation. */
  readonly deadline: Promise<undefined>;
}

/**
 * A fenced cluster under overlapping faults, judged only by the services' ledgers, the power switches and
 * the answers that a client got.
 */
export class SafetyCluster implements DrilledCluster {
  readonly #kind: DrillKind;
  readonly #room: MachineRoom;
  #settings = FIRST_SETTINGS;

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
    await awaitRecovery(this.#room, new Operator(this.#room, this.#kind, this.#settings));
  }

  rounds(count: number, random: Random): DrilledRound[] {
    return Array.from({ length: count }, () => {
      const faults = drawRound(this.#kind, random);
      return { name: faults.map(describePlanned).join(", "), play: () => this.play(faults) };
    });
  }

  /** Injects the faults while a client changes settings, and judges the outcome. Throws on a violation. */
  async play(faults: readonly PlannedFault[], commands = COMMANDS_PER_ROUND): Promise<Served> {
    const room = this.#room;
    const opening = faults[0]!;
    const operator = new Operator(room, this.#kind, this.#settings);
    const lastWrite = Math.min(...ALWAYS_WANTED.map((name) => room.ledger(name).at(-1)!.at));
    const jobWrites = room.ledger("job").length;
    const roles = {
      holder: room.machine(room.ledger("db").at(-1)?.node),
      dc: room.machine((await this.nodes[0]!.report())?.dc),
    };
    const damaged = new Set<Machine>();
    const round = { roles, damaged, deadline: sleep(opening.ms + GRACE_MS, undefined) };
    room.note(`new round; db is on ${roles.holder?.name}, the DC is ${roles.dc?.name}`);
    const injected = Promise.all(faults.map((fault) => this.#inject(fault, round)));
    const random = new SeededRandom(opening.seed + 1);
    for (let i = 0; i < commands; i++) {
      // The first command causes a stop and a start for timed faults to hit.
      await operator.change(random, i === 0 ? "placement" : undefined);
      await Promise.race([injected, sleep(random.below(opening.ms))]);
    }
    await injected;
    const healed = Date.now();
    this.#settings = await awaitRecovery(room, operator);
    // One of two nodes can commit alone. Otherwise a majority stores each change.
    const fewestCopies = Math.ceil(this.nodes.length / 2);
    const lost = operator.findLostChange(this.#settings, damaged.size >= fewestCopies);
    if (lost !== undefined) throw new Error(`an acknowledged change is lost: ${lost}`);
    if (!operator.settings.job.mayHaveBeen("start") && room.ledger("job").length > jobWrites) {
      throw new Error("an acknowledged change was ignored: job ran although it was stopped");
    }
    this.#checkPages(lastWrite);
    return { served: Date.now() - healed };
  }

  records(): Evidence {
    return { faults: this.#room.journal.join("\n") };
  }

  close(): void {
    this.#room.count("moves of db", movesIn(this.#room.ledger("db")));
    this.#room.close();
  }

  #checkPages(since: number): void {
    const room = this.#room;
    const watchedFrom = Math.min(...room.machines.map(({ daemonDownAt }) => daemonDownAt));
    for (const name of ALWAYS_WANTED) {
      for (const gap of lastingOutages(room.ledger(name), since, watchedFrom)) {
        room.count("lasting outages");
        if (isPaged(gap, room.pages())) continue;
        throw new Error(
          `no open incident for the outage of ${name} from ${gap.from} to ${gap.to}:\n${room.pages()}`,
        );
      }
    }
  }

  async #inject(fault: PlannedFault, { roles, damaged, deadline }: RoundState): Promise<void> {
    const room = this.#room;
    const { name, target, during, ms } = fault;
    const random = new SeededRandom(fault.seed);
    const actor = during && (await Promise.race([this.#nextActor(during), deadline]));
    // Operations take longer than this.
    await sleep(random.below(250));
    const machine = room.machine(target) ?? roles[target] ?? actor ?? roles["holder"]!;
    room.count("faults");
    if (actor !== undefined) room.count(`faults during a ${during}`);
    room.note(`${name} of ${machine.name} begins`);
    if (!/^(device|arbiter)-/.test(name)) room.markFaulty(machine, ms);
    await FAULTS[name]({ room, machine, ms, random, damaged });
    room.note(`${name} of ${machine.name} ends`);
  }

  #nextActor(operation: Operation): Promise<Machine> {
    return new Promise((resolve) => this.#room.operations.once(operation, resolve));
  }
}
