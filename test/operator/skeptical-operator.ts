import { isDeepStrictEqual } from "node:util";
import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";
import { isClaimTrue, placesOf, SERVICES } from "./command-claims.ts";
import { oneOf } from "./outage-events.ts";
import { type CliResult, type CommandSite, type Steps, waitFor } from "./site.ts";

/** Ends a run that hangs. This is no assertion about speed. */
const PATIENCE_MS: Millis = 120_000;

/** For commands that wait for a node which stays off. */
const IN_VAIN = "2s";

/**
 * Runs everyday commands, reboots the nodes that it may, and compares each exit code and closing sentence with what
 * the machines did. Begins and ends with a healthy cluster.
 */
export class SkepticalOperator {
  readonly #site: CommandSite;
  readonly #random: Random;
  readonly #off = new Set<string>();

  constructor(site: CommandSite, random: Random) {
    this.#site = site;
    this.#random = random;
  }

  *run(count: number): Steps {
    for (let done = 0; done < count; done++) {
      const node = oneOf(this.#site.names, this.#random);
      const choice = this.#random.below(10);
      if (choice < 3) yield* this.#move(node);
      else if (choice < 6) yield* this.#drain(node);
      else if (choice < 8) yield* this.#bringBack(node);
      else if (choice < 9) yield* this.#gate();
      else yield* this.#change(oneOf(OTHERS, this.#random));
    }
    for (const node of this.#off) this.#site.boot(node);
    yield* waitFor(this.#site, PATIENCE_MS, () =>
      this.#site.names.every((each) => this.#site.hasDaemon(each)),
    );
    const undo = [
      "resource start job",
      "resource clear job",
      "resource clear db",
      "resource clear replicas",
    ];
    for (const node of this.#site.names) yield* this.#expect(`node online ${node} --wait 2min`, 0);
    // Only now, because a daemon that has just started does not answer commands yet.
    this.#off.clear();
    for (const command of undo) yield* this.#ask(command);
    yield* this.#expect("wait 2min --redundant", 0);
  }

  /** A move moves, or changes nothing. It never stops a service. */
  *#move(node: string): Steps {
    const service = oneOf(SERVICES, this.#random);
    const before = placesOf(this.#site);
    if (before[service] === "") return;
    const to = this.#random.below(2) === 0 ? node : undefined;
    const target = service === "replica" ? "replicas" : service;
    const words = ["resource migrate", target, to, service === "replica" && "--role Promoted"];
    const command = words.filter(Boolean).join(" ");
    const { exit } = yield* this.#change(command);
    if (exit !== 0) return;
    const place = (): string => placesOf(this.#site)[service]!;
    yield* this.#require(command, "it has moved", () =>
      to === undefined ? place() !== before[service] : place() === to,
    );
    yield* this.#requireServing(command, before);
  }

  /** After a drain, the node can be switched off without harm. */
  *#drain(node: string): Steps {
    const site = this.#site;
    if (this.#off.has(node)) return;
    const before = placesOf(site);
    const command = `node drain ${node}`;
    const { exit } = yield* this.#change(command);
    if (exit !== 0) return;
    site.stopDaemon(node);
    yield* waitFor(site, PATIENCE_MS, () => !site.hasDaemon(node));
    site.switchOff(node);
    this.#off.add(node);
    yield* this.#expect("wait 2min", 0);
    yield* this.#requireServing(command, before);
    site.count("reboots after a drain");
  }

  /** The command begins while the node is still off, or has only just been switched on. */
  *#bringBack(node: string): Steps {
    const staysOff = this.#off.has(node) && this.#random.below(3) === 0;
    if (!staysOff && this.#off.has(node)) this.#site.boot(node);
    yield* this.#expect(
      `node online ${node} --wait ${staysOff ? IN_VAIN : "2min"}`,
      staysOff ? 7 : 0,
    );
    if (!staysOff) this.#off.delete(node);
  }

  *#gate(): Steps {
    const isRestricted = (yield* this.#overrides()).some((id) => /^(standby|ban):/.test(id));
    const fails = isRestricted || this.#off.size > 0;
    yield* this.#expect(`wait ${fails ? IN_VAIN : "2min"} --redundant`, fails ? 7 : 0);
  }

  /** A dry run changes nothing, and predicts a refusal. A refused command changes nothing either. */
  *#change(command: string): Steps<CliResult> {
    const stateOf = function* (operator: SkepticalOperator): Steps<unknown> {
      return [placesOf(operator.#site), yield* operator.#overrides()];
    };
    const before = yield* stateOf(this);
    const dry = yield* this.#ask(`${command} --dry-run`);
    if (!isDeepStrictEqual(before, yield* stateOf(this)))
      throw new Error(`${command} --dry-run has changed the cluster`);
    const result = yield* this.#expect(`${command} --wait 2min`, dry.exit);
    if (result.exit === 0) return result;
    if (!isDeepStrictEqual(before, yield* stateOf(this)))
      throw new Error(`${command} has failed, but changed the cluster:\n${result.err}`);
    this.#site.count("refused commands");
    return result;
  }

  *#expect(command: string, exit: number): Steps<CliResult> {
    const result = yield* this.#ask(command);
    const { out, err } = result;
    if (result.exit !== exit)
      throw new Error(`${command} exits with ${result.exit}, not ${exit}:\n${out}${err}`);
    // A command with nothing to undo says so, and does not wait. A plain `wait` claims no health.
    if (exit !== 0 || command === "wait 2min" || !out.includes("settled")) return result;
    yield* this.#require(command, out.trimEnd().split("\n").at(-1)!, () =>
      isClaimTrue(this.#site, out),
    );
    this.#site.count("claims checked");
    return result;
  }

  *#requireServing(command: string, before: Readonly<Record<string, string>>): Steps {
    for (const service of SERVICES.filter((each) => before[each] !== ""))
      yield* this.#require(
        command,
        `${service} still serves`,
        () => this.#site.writersOf(service).length === 1,
      );
  }

  *#require(command: string, claim: string, isTrue: () => boolean): Steps {
    yield* waitFor(this.#site, this.#site.lagMs, isTrue);
    if (!isTrue())
      throw new Error(
        `after ${command}, this is false: ${claim}\n${JSON.stringify(placesOf(this.#site))}`,
      );
  }

  *#ask(command: string): Steps<CliResult> {
    const node = this.#someNode();
    const result = yield* this.#site.cli(node, command);
    this.#site.note(
      `${node}: paceline ${command}: exit ${result.exit} ${result.err.split("\n")[0]}`,
    );
    return result;
  }

  *#overrides(): Steps<string[]> {
    const report = yield* this.#site.status(this.#someNode());
    return report?.overrides.map(({ id }) => id) ?? [];
  }

  #someNode(): string {
    return oneOf(
      this.#site.names.filter((name) => !this.#off.has(name)),
      this.#random,
    );
  }
}

const OTHERS = [
  "resource stop job",
  "resource start job",
  "resource clear job",
  "resource clear db",
  "resource cleanup db",
];
