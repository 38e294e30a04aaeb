import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StatusReport } from "../../../src/model/reports/status-report.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { type CliResult, type CommandSite, type Steps, waitFor } from "../../operator/site.ts";
import { apart, blockPort } from "../../support/lab-switch.ts";
import { ARBITER } from "../drill-kinds.ts";
import type { Machine } from "./lab-machine.ts";
import type { MachineRoom } from "./machine-room.ts";

/** A service whose last write is older than this is not running. */
const FRESH_MS = 500;

const ASKS_FIRST = /^(config apply|fence (confirm|on|reboot)|node choose-state) /;

/** A machine room as the truthful operator sees it. Commands go through the real CLI. */
export class LabSite implements CommandSite {
  readonly lagMs = 2 * FRESH_MS;
  readonly names: readonly string[];
  readonly #room: MachineRoom;
  readonly #define: (revision: string) => string;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #withoutArbiter = new Set<LabNode>();

  constructor(room: MachineRoom, define: (revision: string) => string) {
    this.names = room.machines.map(({ name }) => name);
    this.#room = room;
    this.#define = define;
  }

  now(): number {
    return Date.now();
  }

  note(text: string): void {
    this.#room.note(text);
  }

  count(name: string): void {
    this.#room.count(name);
  }

  hasPower(node: string): boolean {
    const { isSwitchedOn, outages } = this.#machine(node);
    return isSwitchedOn && outages === 0;
  }

  hasDaemon(node: string): boolean {
    const machine = this.#machine(node);
    return machine.isUp && machine.node.isRunning;
  }

  writersOf(resource: string): string[] {
    const since = Date.now() - FRESH_MS;
    const fresh = this.#room.ledger(resource).filter(({ at }) => at > since);
    return [...new Set(fresh.map(({ node }) => node))];
  }

  stopDaemon(node: string): void {
    this.#machine(node).isDaemonStopped = true;
    this.#machine(node).node.signal("SIGTERM");
  }

  restartDaemon(node: string): void {
    this.#machine(node).node.signal("SIGUSR2");
  }

  switchOff(node: string): void {
    this.#machine(node).isSwitchedOn = false;
    this.#machine(node).halt();
  }

  cutMains(node: string): void {
    this.#machine(node).outages = 1;
    this.#machine(node).halt();
  }

  boot(node: string): void {
    const machine = this.#machine(node);
    machine.outages = 0;
    machine.isSwitchedOn = true;
    machine.isDaemonStopped = false;
  }

  isolate(name: string, ms: number): void {
    const { node } = this.#machine(name);
    const cuts = apart([[node], this.#room.lab.nodes.filter((other) => other !== node)]);
    this.#room.cut(cuts, cuts);
    const mend = (): void => {
      this.note(`the isolation of ${name} ends`);
      this.#room.cut(cuts, []);
    };
    this.#timers.push(setTimeout(mend, ms));
  }

  /** Only for an arbiter: the nodes of the lab share one file as their disk. */
  cutTieBreaker(name: string, ms: number): void {
    const { node } = this.#machine(name);
    const block = () =>
      blockPort(this.#room.lab, ARBITER.split(":")[1]!, [...this.#withoutArbiter]);
    this.#withoutArbiter.add(node);
    block();
    const mend = (): void => {
      this.note(`${name} reaches the tie-breaker again`);
      this.#withoutArbiter.delete(node);
      block();
    };
    this.#timers.push(setTimeout(mend, ms));
  }

  refuse(callers: readonly string[]): void {
    this.#room.refusedCallers = callers;
  }

  status(node: string): Steps<StatusReport | undefined> {
    return this.resultOf(this.#machine(node).node.report());
  }

  *definition(node: string): Steps<string | undefined> {
    return (yield* this.resultOf(this.#machine(node).node.ask({ method: "config-show" })))?.text;
  }

  *run(node: string, command: string): Steps<boolean> {
    const args = command.split(" ");
    if (command.startsWith("config apply")) {
      const file = join(this.#room.lab.directory, `revision-${args[2]}.yaml`);
      writeFileSync(file, this.#define(args[2]!));
      args[2] = file;
    }
    if (ASKS_FIRST.test(command)) args.push("--yes");
    this.note(`${node}: paceline ${command}`);
    const { code, stderr } = yield* this.resultOf(this.#machine(node).node.paceline(...args));
    this.note(`${node}: paceline ${command}: exit ${code} ${stderr.split("\n")[0]}`);
    return code === 0;
  }

  *cli(node: string, command: string): Steps<CliResult> {
    const run = this.#machine(node).node.paceline(...command.split(" "));
    const { code, stdout, stderr } = yield* this.resultOf(run);
    return { exit: code, out: stdout, err: stderr };
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
  }

  #machine(name: string): Machine {
    return this.#room.machine(name)!;
  }

  protected *resultOf<T>(promise: Promise<T>): Steps<T> {
    const outcomes: PromiseSettledResult<T>[] = [];
    void Promise.allSettled([promise]).then((settled) => outcomes.push(...settled));
    yield* waitFor(this, Number.POSITIVE_INFINITY, () => outcomes.length > 0);
    const outcome = outcomes[0]!;
    if (outcome.status === "rejected") throw outcome.reason;
    return outcome.value;
  }
}
