import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Random, SeededRandom } from "../../../src/core/random.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { findMutualFencing } from "../../operator/mutual-fencing.ts";
import { OrderJudge } from "../../operator/order-judge.ts";
import {
  describeEvent,
  drawOutage,
  drawSwitchingMs,
  type OutageEvent,
} from "../../operator/outage-events.ts";
import type { Steps } from "../../operator/site.ts";
import { SkepticalOperator } from "../../operator/skeptical-operator.ts";
import { TruthfulOperator } from "../../operator/truthful-operator.ts";
import { setup as buildEarlierReleases } from "../../support/released-build.ts";
import type { DrilledCluster, DrilledRound, Served } from "../drill.ts";
import type { Evidence } from "../drill-evidence.ts";
import type { DrillKind } from "../drill-kinds.ts";
import { LabSite } from "./lab-site.ts";
import { MachineRoom } from "./machine-room.ts";
import { checkWriters } from "./recovery.ts";
import { hasOrders, safetyDefinition } from "./safety-definition.ts";

/** The records keep every violation. Reading them during an outage only ends a failed run sooner. */
const JUDGE_INTERVAL_MS = 10_000;

const COMMANDS_PER_ROUND = 4;

/** A cluster of real daemons that the truthful operator takes through one outage per round. */
export class OperatedCluster implements DrilledCluster {
  readonly #kind: DrillKind;
  readonly #room: MachineRoom;
  readonly #site: LabSite;
  readonly #operator: TruthfulOperator;
  readonly #commands: SkepticalOperator;
  readonly #orders = new OrderJudge();
  /** The agents append the beginning and the end of each operation to this file. */
  readonly #runsFile: string;
  #judgedRuns = 0;

  constructor(kind: DrillKind, seed: number) {
    const room = new MachineRoom(kind, (lab) => safetyDefinition(kind, lab, "0"));
    const { directory } = room.lab;
    // The rounds are drawn from the seed itself.
    const random = new SeededRandom(seed + 2 ** 31);
    room.switchingMs = drawSwitchingMs(random);
    room.note(`devices take ${room.switchingMs} ms`);
    this.#kind = kind;
    this.#room = room;
    this.#site = new LabSite(room, (revision) => safetyDefinition(kind, directory, revision));
    this.#operator = new TruthfulOperator(this.#site, random);
    this.#commands = new SkepticalOperator(this.#site, new SeededRandom(seed + 2 ** 30));
    this.#runsFile = join(directory, "runs");
    writeFileSync(this.#runsFile, "");
    for (const machine of room.machines) {
      machine.onHalt = () =>
        appendFileSync(this.#runsFile, `${Date.now() / 1_000} ${machine.name} off\n`);
    }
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
    await this.#perform(this.#operator.restore());
  }

  rounds(count: number, random: Random): DrilledRound[] {
    return Array.from({ length: count }, () => {
      const events = drawOutage(this.#site.names, random, this.#kind.arbiter);
      const play = async (): Promise<Served> => {
        const served = await this.play(events);
        await this.runCommands(COMMANDS_PER_ROUND);
        return served;
      };
      return { name: events.map(describeEvent).join(", "), play };
    });
  }

  /** Throws on a violation. */
  async play(events: readonly OutageEvent[]): Promise<Served> {
    this.#orders.beginOutage(events);
    await this.#perform(this.#operator.play(events));
    const ended = Date.now();
    await this.#perform(this.#operator.restore());
    return { served: Date.now() - ended };
  }

  /** Compares what everyday commands report with what the machines did. Throws on a difference. */
  async runCommands(count: number): Promise<void> {
    await this.#perform(this.#commands.run(count));
    await this.#perform(this.#operator.restore());
  }

  records(): Evidence {
    return { faults: this.#room.journal.join("\n"), runs: readFileSync(this.#runsFile, "utf8") };
  }

  close(): void {
    this.#site.close();
    this.#room.close();
  }

  async #perform(steps: Steps): Promise<void> {
    let judgedAt = Date.now();
    for (const ms of steps) {
      await sleep(ms);
      if (Date.now() - judgedAt < JUDGE_INTERVAL_MS) continue;
      judgedAt = Date.now();
      this.#judge();
    }
    this.#judge();
  }

  #judge(): void {
    checkWriters(this.#room);
    const mutual = findMutualFencing(this.#room.powerCuts);
    if (mutual !== undefined) throw new Error(mutual);
    if (hasOrders(this.#kind)) this.#judgeOrders();
  }

  #judgeOrders(): void {
    const lines = readFileSync(this.#runsFile, "utf8").split("\n").slice(this.#judgedRuns, -1);
    this.#judgedRuns += lines.length;
    for (const line of lines) {
      const [seconds = "", node = "", phase, action = "", resource = ""] = line.split(" ");
      if (phase === "off") this.#orders.powerOff(node);
      if (phase === "end") this.#orders.end(node, action, resource);
      if (phase !== "begin") continue;
      this.#room.count("operations checked for order");
      const violation = this.#orders.begin(node, action, resource);
      const at = new Date(1_000 * Number.parseFloat(seconds)).toISOString();
      if (violation !== undefined) throw new Error(`an order is violated at ${at}: ${violation}`);
    }
  }
}
