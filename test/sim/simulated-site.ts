import type { Millis } from "../../src/core/units.ts";
import { resourceIdOf } from "../../src/model/definition/instance-id.ts";
import type {
  ControlReply,
  ControlRequest,
  ControlResults,
} from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { type Site, type Steps, waitFor } from "../operator/site.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

const COMMAND_TIMEOUT_MS: Millis = 90_000;
const RESTART_MS: Millis = 300;

/** A simulated cluster as the truthful operator sees it. */
export class SimulatedSite implements Site {
  readonly names: readonly string[];
  readonly counts: Record<string, number> = {};
  readonly #cluster: SimulatedCluster;
  readonly #define: (revision: string) => string;
  readonly #isolations = new Set<{ readonly node: string }>();

  constructor(cluster: SimulatedCluster, define: (revision: string) => string) {
    this.names = cluster.hosts.map(({ name }) => name);
    this.#cluster = cluster;
    this.#define = define;
  }

  now(): number {
    return this.#cluster.queue.now;
  }

  note(text: string): void {
    this.#cluster.trace.tell("OPERATOR", () => text);
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  hasPower(node: string): boolean {
    return this.#cluster.host(node).isOn;
  }

  hasDaemon(node: string): boolean {
    return this.#cluster.host(node).daemon !== undefined;
  }

  writersOf(resource: string): string[] {
    return this.names.filter((name) =>
      [...this.#cluster.host(name).world.active()].some(
        ([id, { promoted }]) =>
          resourceIdOf(id) === resource && (promoted || resource !== "replica"),
      ),
    );
  }

  stopDaemon(node: string): void {
    this.#cluster.host(node).deliver({ kind: "shutdown", mode: "leave" });
  }

  restartDaemon(node: string): void {
    this.#cluster.host(node).upgradeDaemon(RESTART_MS);
  }

  switchOff(node: string): void {
    this.#cluster.host(node).powerOff();
  }

  cutMains(node: string): void {
    this.#cluster.power.loseMains(node);
  }

  boot(node: string): void {
    this.#cluster.host(node).startDaemon();
    this.#cluster.power.restoreMains(node);
    this.#cluster.power.pressButton(node);
  }

  isolate(node: string, ms: Millis): void {
    const isolation = { node };
    this.#isolations.add(isolation);
    this.#cutLinks();
    this.#cluster.queue.after(ms, () => {
      this.note(`the isolation of ${node} ends`);
      this.#isolations.delete(isolation);
      this.#cutLinks();
    });
  }

  cutTieBreaker(node: string, ms: Millis): void {
    const { tieBreakers, queue } = this.#cluster;
    tieBreakers.cutOff(node);
    queue.after(ms, () => {
      this.note(`${node} reaches the tie-breaker again`);
      tieBreakers.reach(node);
    });
  }

  refuse(callers: readonly string[]): void {
    this.#cluster.power.refusedCallers = callers;
  }

  *status(node: string): Steps<StatusReport | undefined> {
    const reply = yield* this.ask(node, { method: "status" });
    return reply?.ok ? (reply.result as StatusReport) : undefined;
  }

  *definition(node: string): Steps<string | undefined> {
    const reply = yield* this.ask(node, { method: "config-show" });
    return reply?.ok ? (reply.result as ControlResults["config-show"]).text : undefined;
  }

  *run(node: string, command: string): Steps<boolean> {
    this.note(`${node}: paceline ${command}`);
    const reply = yield* this.ask(node, this.#requestFor(command));
    const outcome = reply?.ok
      ? ((reply.result as { outcome?: string }).outcome ?? "done")
      : reply?.message;
    this.note(`${node}: paceline ${command}: ${outcome ?? "no answer"}`);
    return reply?.ok === true && outcome !== "failed";
  }

  *ask(node: string, request: ControlRequest): Steps<ControlReply | undefined> {
    let reply: ControlReply | undefined;
    this.#cluster.host(node).request(request, (answer) => {
      reply = answer;
    });
    yield* waitFor(this, COMMAND_TIMEOUT_MS, () => reply !== undefined || !this.hasDaemon(node));
    return reply;
  }

  /** The request that the CLI sends for a command. */
  #requestFor(command: string): ControlRequest {
    const [, verb, target = "", flag] = command.split(" ");
    const author = "operator";
    switch (verb) {
      case "apply":
        return { method: "config-apply", text: this.#define(target), author };
      case "stop":
      case "standby":
      case "maintenance":
        return {
          method: "override-set",
          override: { id: `${verb}:${target}`, kind: verb, target, author },
        };
      case "start":
        return { method: "override-remove", ids: [`stop:${target}`] };
      case "online":
        return { method: "override-remove", ids: [`standby:${target}`] };
      case "ready":
      case "manage":
        return { method: "override-remove", ids: [`maintenance:${target}`] };
      case "cleanup":
        return { method: "cleanup", resource: target };
      case "confirm":
      case "on":
      case "reboot":
      case "test":
        return { method: "fence", action: verb, target, author, staysOff: flag === "--stays-off" };
      case "acknowledge":
        return { method: "acknowledge-state", node: target, author };
      case "choose-state":
        return { method: "choose-state", node: target, author };
      default:
        throw new Error(`the simulator has no request for: paceline ${command}`);
    }
  }

  #cutLinks(): void {
    const { network, links } = this.#cluster;
    network.healAll();
    for (const { node } of this.#isolations) {
      network.partition([[node], this.names.filter((name) => name !== node)], links);
    }
  }
}
