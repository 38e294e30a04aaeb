import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { InvariantViolation } from "./checkers/checker.ts";
import { whatIsMissing } from "./checkers/convergence.ts";
import type { DrawnCluster } from "./drawn-cluster.ts";
import { between, pick, tell } from "./fault-tools.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

const SETTLES_MS: Millis = 180_000;

/** Refusals after which the operator tries again, because a survivor is resetting itself or booting. */
const PASSING = ["NOT_READY", "NOT_CONFIRMED", "NODE_ALIVE", "TIMED_OUT", "no answer"];

/**
 * Takes a healthy cluster through the loss of most of its votes, `cluster recover` and the return of the lost
 * nodes. Besides the checkers of the run:
 * - the survivors keep the newest definition that any of their voters had, and run all resources;
 * - in the end all nodes vote, and have the survivors' definition;
 * - an acknowledged definition that the survivors lacked is reported as set aside.
 */
export class MajorityLoss {
  readonly #cluster: SimulatedCluster;
  readonly #drawn: DrawnCluster;
  readonly #random: Random;
  readonly #survivors: string[];
  readonly #lost: string[];
  #acknowledged = "";
  #edits = 0;

  constructor(cluster: SimulatedCluster, drawn: DrawnCluster, random: Random) {
    this.#cluster = cluster;
    this.#drawn = drawn;
    this.#random = random;
    this.#survivors = drawSurvivors(drawn, random);
    this.#lost = drawn.names.filter((name) => !this.#survivors.includes(name));
  }

  play(): void {
    if (this.#survivors.length === 0) return;
    this.#strike();
    const newest = this.#survivors
      .filter((name) => this.#drawn.definition.nodes.some((n) => n.name === name && n.votes > 0))
      .map((name) => this.#textOn(name))
      .sort((a, b) => b.length - a.length)[0]!;
    if (!this.#recover()) return;
    this.#settle(this.#survivors);
    const kept = this.#textOn(this.#survivors[0]!);
    this.#check(kept.startsWith(newest), "the survivors have dropped their newest definition");
    const isMissing = !kept.startsWith(this.#acknowledged);
    const host = this.#cluster.host(pick(this.#random, this.#survivors));
    if (this.#random.below(2) === 0) host.upgradeDaemon(100);
    this.#cluster.runFor(1_000);
    this.#settle(this.#survivors);
    this.#check(this.#edit(host.name), "the survivors cannot commit");
    this.#bringBack();
    this.#checkUnited(isMissing);
  }

  /** Survivors drop out between edits, so that their logs differ. */
  #strike(): void {
    const { network, links, power } = this.#cluster;
    for (const name of this.#survivors) {
      this.#edit(pick(this.#random, this.#lost));
      if (this.#random.below(3) === 0) continue;
      network.partition([[name], this.#drawn.names.filter((each) => each !== name)], links);
    }
    this.#edit(pick(this.#random, this.#lost));
    tell(this.#cluster, `${this.#lost.join(" ")} are lost`);
    for (const name of this.#lost) power.loseMains(name);
    network.healAll();
    this.#cluster.runFor(between(this.#random, 5_000, 40_000));
  }

  /** Returns false if the survivors have quorum by themselves, as with `last-man-standing`. */
  #recover(): boolean {
    const request = { method: "recover-cluster", off: this.#lost, author: "ann" } as const;
    for (let attempt = 1; ; attempt++) {
      this.#run(() => this.#seeEachOther(), this.#survivors);
      const name = pick(this.#random, this.#survivors);
      tell(this.#cluster, `cluster recover on ${name}`);
      const reply = this.#ask(name, request);
      if (reply?.ok) return true;
      const code = reply?.code ?? "no answer";
      if (code === "HAS_QUORUM") return false;
      this.#check(PASSING.includes(code) && attempt < 10, `refused: ${JSON.stringify(reply)}`);
      this.#cluster.runFor(1_000);
    }
  }

  #bringBack(): void {
    const isTogether = this.#random.below(2) === 0;
    for (const name of this.#lost) {
      tell(this.#cluster, `${name} returns`);
      this.#cluster.power.restoreMains(name);
      this.#cluster.power.pressButton(name, 100);
      if (!isTogether) this.#cluster.runFor(between(this.#random, 0, 5_000));
    }
    this.#settle(this.#drawn.names);
    this.#cluster.runFor(10_000);
    this.#settle(this.#drawn.names);
  }

  #checkUnited(isMissing: boolean): void {
    const votes = this.#drawn.definition.nodes.reduce((sum, node) => sum + node.votes, 0);
    for (const name of this.#drawn.names) {
      const { quorum, warnings } = this.#result(name, { method: "status" }) as StatusReport;
      this.#check(quorum.votes === votes, `${name} counts ${quorum.votes} of ${votes} votes`);
      this.#check(this.#textOn(name) === this.#acknowledged, `${name} has another definition`);
      const isReported = warnings.some(({ code }) => code === "STATE_SET_ASIDE");
      this.#check(isReported || !isMissing, `${name} does not report the lost definition`);
    }
  }

  #seeEachOther(): boolean {
    return this.#survivors.every(
      (name) => this.#observe(name)?.members.join() === this.#survivors.join(),
    );
  }

  #settle(hosts: readonly string[]): void {
    const missing = () => whatIsMissing(this.#cluster, { running: this.#drawn.resources, hosts });
    this.#check(
      this.#run(() => missing() === undefined, hosts),
      `not settled: ${missing()}`,
    );
  }

  /** Runs until the condition holds. The operator switches on those of `hosts` that stay off. */
  #run(condition: () => boolean, hosts: readonly string[]): boolean {
    const { power } = this.#cluster;
    return this.#cluster.runUntil(() => {
      for (const name of hosts) if (power.offFor(name) > 8_000) power.pressButton(name);
      return power.isQuiet && condition();
    }, SETTLES_MS);
  }

  /** Appends a line to the definition, and returns whether that was acknowledged. */
  #edit(name: string): boolean {
    const { text: before, version } = this.#observe(name)?.cib?.definition ?? {};
    if (version === undefined) return false;
    const text = `${before}# disaster ${++this.#edits}\n`;
    const request = { method: "config-apply", text, author: "bob", baseVersion: version } as const;
    const isDone = this.#ask(name, request)?.ok === true;
    if (isDone) this.#acknowledged = text;
    this.#cluster.runFor(200);
    return isDone;
  }

  #textOn(name: string): string {
    return this.#observe(name)?.cib?.definition?.text ?? "";
  }

  #observe(name: string) {
    return this.#cluster.observe(this.#cluster.host(name));
  }

  #result(name: string, request: ControlRequest): unknown {
    const reply = this.#ask(name, request);
    this.#check(reply?.ok === true, `${request.method} failed on ${name}`);
    return reply?.ok && reply.result;
  }

  #ask(name: string, request: ControlRequest): ControlReply | undefined {
    let reply: ControlReply | undefined;
    this.#cluster.host(name).request(request, (answer) => {
      reply = answer;
    });
    this.#cluster.runUntil(() => reply !== undefined, 40_000, 10);
    return reply;
  }

  #check(condition: boolean, message: string): void {
    if (!condition) throw new InvariantViolation("recovery", this.#cluster.queue.now, message);
  }
}

/** Less than half of the votes, with a voter that can run resources; none if there is no such set. */
function drawSurvivors({ definition: { nodes } }: DrawnCluster, random: Random): string[] {
  const votes = (some: typeof nodes): number => some.reduce((sum, node) => sum + node.votes, 0);
  const isMinority = (some: typeof nodes): boolean => 2 * votes(some) < votes(nodes);
  const able = nodes.filter((node) => node.role === "full" && node.votes > 0 && isMinority([node]));
  if (able.length === 0) return [];
  const survivors = [pick(random, able)];
  for (const node of nodes) {
    const joins = !survivors.includes(node) && random.below(4) > 0;
    if (joins && isMinority([...survivors, node])) survivors.push(node);
  }
  return survivors.map(({ name }) => name).sort();
}
