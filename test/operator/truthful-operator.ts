import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { ChangeJournal, type ObservedSettings } from "./change-journal.ts";
import { agreedSettings, findServiceTrouble, hasSettled } from "./cluster-agreement.ts";
import { describeEvent, type OutageEvent, oneOf } from "./outage-events.ts";
import { type Site, type Steps, waitFor } from "./site.ts";
import { advisedCommands, mayStartAlone, nodesSetAside, problemText } from "./status-advice.ts";

const STATUS_INTERVAL_MS: Millis = 1_000;

/** Longer than the minute for which a daemon that has just started advises waiting. */
const PATIENCE_MS: Millis = 70_000;

/** Waiting does not help a minority. */
const MINORITY_PATIENCE_MS: Millis = 10_000;

/** The least time between two runs of an advised command on one node. */
const REPEAT_MS: Millis = 20_000;

/** Ends a run that hangs. This is no assertion about speed. */
const RECOVERY_MS: Millis = 120_000;

/** The commands that set and remove an override. */
function commandsFor(id: string): readonly [set: string, remove: string] {
  const [kind, target] = id.split(":");
  if (kind === "stop") return [`resource stop ${target}`, `resource start ${target}`];
  if (kind === "standby") return [`node standby ${target}`, `node online ${target}`];
  if (target === "db") return ["resource maintenance db", "resource manage db"];
  return [`node maintenance ${target}`, `node ready ${target}`];
}

/** Takes a cluster through outages, and follows the advice of `status` whenever its condition is true. */
export class TruthfulOperator {
  readonly #site: Site;
  readonly #random: Random;
  /** The nodes that the operator has taken down or confirmed as off, and therefore has to boot. */
  readonly #down = new Set<string>();
  /** The nodes that the operator has promised to keep off, each with the node that took the promise. */
  readonly #promised = new Map<string, string>();
  readonly #advisedAt = new Map<string, number>();
  #journal = new ChangeJournal({ revision: "0" });
  #refused: readonly string[] = [];
  #linksUpAt = 0;
  #revision = 0;
  readonly #preferred: string;

  constructor(site: Site, random: Random) {
    this.#site = site;
    this.#random = random;
    this.#preferred = oneOf(site.names, random);
  }

  *play(events: readonly OutageEvent[]): Steps {
    for (const event of events) {
      this.#site.note(`event: ${describeEvent(event)}`);
      yield* this.#carryOut(event);
      this.#site.count("events");
      if (this.#site.names.length === 2) this.#site.count("events on two nodes");
      if (event.pauseMs === undefined) yield* this.#attend();
      else yield event.pauseMs;
    }
  }

  /** Ends all faults and overrides. Throws unless one cluster forms, has every change, and serves. */
  *restore(): Steps {
    const site = this.#site;
    this.#refuse([]);
    yield Math.max(0, this.#linksUpAt - site.now());
    const end = site.now() + RECOVERY_MS;
    for (;;) {
      for (const node of this.#down) yield* this.#boot(node);
      const settings = yield* agreedSettings(site);
      const reports = yield* this.#followAdvice();
      const trouble =
        typeof settings === "string"
          ? `not one cluster: ${settings}`
          : yield* this.#returnToService(settings, reports);
      if (trouble === undefined) return;
      if (site.now() > end) {
        const shown = reports.map((each) => `${each.node}: ${problemText(each) || "all is well"}`);
        throw new Error([trouble, ...shown].join("\n"));
      }
      yield STATUS_INTERVAL_MS;
    }
  }

  /** Returns what remains to be done. */
  *#returnToService(
    settings: ObservedSettings,
    reports: readonly StatusReport[],
  ): Steps<string | undefined> {
    const loss = this.#journal.findLoss(settings);
    if (loss !== undefined) throw new Error(`a change is lost without notice: ${loss}`);
    if (reports.flatMap(nodesSetAside).length > 0) return "a notice cannot be acknowledged";
    const id = Object.keys(settings).find((name) => name !== "revision");
    if (id !== undefined) {
      yield* this.#change(oneOf(this.#site.names, this.#random), commandsFor(id)[1], id, undefined);
      return `${id} cannot be removed`;
    }
    const trouble = yield* findServiceTrouble(this.#site);
    if (trouble === undefined) this.#journal = new ChangeJournal(settings);
    return trouble && `no recovery: ${trouble}`;
  }

  *#carryOut({ kind, node, linkDownMs, tieBreakerDownMs = 0 }: OutageEvent): Steps {
    const site = this.#site;
    if (kind === "boot") yield* this.#keepPromise(node);
    if (linkDownMs > 0) site.isolate(node, linkDownMs);
    if (tieBreakerDownMs > 0) site.cutTieBreaker(node, tieBreakerDownMs);
    this.#linksUpAt = Math.max(
      this.#linksUpAt,
      site.now() + Math.max(linkDownMs, tieBreakerDownMs),
    );
    switch (kind) {
      case "stop":
      case "shutdown":
      case "crash":
      case "power-cut":
        return yield* this.#takeDown(node, kind);
      case "boot":
        yield* this.#boot(node);
        return yield* waitFor(site, REPEAT_MS, () => site.hasDaemon(node));
      case "split":
        return;
      case "restart":
        return site.restartDaemon(node);
      case "refusal":
        return this.#refuse([node]);
      case "fence": {
        const others = site.names.filter((name) => name !== node);
        yield* site.run(node, `fence reboot ${oneOf(others, this.#random)}`);
        return;
      }
      case "edit": {
        const revision = String(++this.#revision);
        return yield* this.#change(node, `config apply ${revision}`, "revision", revision);
      }
      case "job":
        return yield* this.#toggle(node, "stop:job");
      case "standby":
        return yield* this.#toggle(node, `standby:${oneOf(site.names, this.#random)}`);
      case "node-maintenance":
        return yield* this.#toggle(node, `maintenance:${oneOf(site.names, this.#random)}`);
      case "db-maintenance":
        return yield* this.#toggle(node, "maintenance:db");
    }
  }

  *#takeDown(node: string, how: "stop" | "shutdown" | "crash" | "power-cut"): Steps {
    const site = this.#site;
    this.#down.add(node);
    if (how === "power-cut") return site.cutMains(node);
    if (how === "crash") return site.switchOff(node);
    site.stopDaemon(node);
    const end = site.now() + PATIENCE_MS;
    while (site.hasDaemon(node) && site.now() < end) {
      yield* waitFor(site, 5 * STATUS_INTERVAL_MS, () => !site.hasDaemon(node));
      if (site.hasDaemon(node)) yield* this.#followAdvice();
    }
    if (how === "shutdown" || site.hasDaemon(node)) site.switchOff(node);
  }

  *#boot(node: string): Steps {
    yield* this.#keepPromise(node);
    this.#down.delete(node);
    this.#site.boot(node);
  }

  /** Waits until the tie-breaker no longer records a node that was confirmed off, or its peer is off. */
  *#keepPromise(node: string): Steps {
    const site = this.#site;
    const peer = this.#promised.get(node);
    if (peer === undefined) return;
    this.#promised.delete(node);
    // A stopped daemon may have left resources running.
    if (this.#down.has(peer)) site.switchOff(peer);
    const end = site.now() + PATIENCE_MS;
    while (site.hasPower(peer)) {
      const report = yield* site.status(peer);
      // A fencing by hand may have booted the node already.
      const isBack = report?.nodes.some(
        ({ name, state }) => name === node && state !== "offline" && site.hasDaemon(node),
      );
      if (isBack || (report !== undefined && !mayStartAlone(report, node))) return;
      if (site.now() > end) throw new Error(`the tie-breaker does not record ${peer}'s takeover`);
      yield STATUS_INTERVAL_MS;
    }
  }

  #refuse(callers: readonly string[]): void {
    this.#refused = callers;
    this.#site.refuse(callers);
  }

  *#toggle(node: string, id: string): Steps {
    const isSet = (yield* this.#site.status(node))?.overrides.some((each) => each.id === id);
    const [set, remove] = commandsFor(id);
    yield* this.#change(node, isSet ? remove : set, id, isSet ? undefined : "set");
  }

  *#change(node: string, command: string, setting: string, value: string | undefined): Steps {
    const isAcknowledged = yield* this.#site.run(node, command);
    const dc = (yield* this.#site.status(node))?.dc ?? node;
    this.#journal.record({ setting, value, isAcknowledged, holders: [node, dc] });
    if (isAcknowledged) this.#site.count("acknowledged changes");
  }

  /** Follows advice until the running nodes have settled, or patience ends. */
  *#attend(): Steps {
    const site = this.#site;
    const isMinority = 2 * this.#down.size > site.names.length;
    const end = site.now() + (isMinority ? MINORITY_PATIENCE_MS : PATIENCE_MS);
    // The operator may arrive before the cluster has reacted, or after.
    yield STATUS_INTERVAL_MS + this.#random.below(3_000);
    while (site.now() < end) {
      const reports = yield* this.#followAdvice();
      const running = site.names.filter((name) => site.hasDaemon(name));
      const settled = reports.filter((report) => hasSettled(report, running));
      if (settled.length === running.length) return;
      yield STATUS_INTERVAL_MS;
    }
  }

  /** Reads the status on every node, and runs one of the commands that it advises there. */
  *#followAdvice(): Steps<StatusReport[]> {
    const site = this.#site;
    const reports: StatusReport[] = [];
    for (const node of site.names) {
      const report = yield* site.status(node);
      if (report === undefined) continue;
      reports.push(report);
      for (const name of nodesSetAside(report)) this.#journal.notice(name);
      const command = this.#chooseAdvice(report);
      if (command === undefined) continue;
      const [group, verb, target, flag] = command.split(" ");
      if (verb === "confirm") this.#down.add(target!);
      const hasSucceeded = yield* site.run(node, command);
      if (hasSucceeded)
        site.count(`advised ${group} ${verb}${flag === undefined ? "" : ` ${flag}`}`);
      // A confirmation that fails may have taken effect, and then says that the node must stay off.
      if (verb === "confirm" && (flag !== undefined || !hasSucceeded))
        this.#promised.set(target!, node);
      this.#advisedAt.set(`${node} ${command}`, site.now());
    }
    return reports;
  }

  #chooseAdvice(report: StatusReport): string | undefined {
    const site = this.#site;
    const off = site.names.filter((name) => !site.hasPower(name));
    const offByFencing = off.filter((name) => !this.#down.has(name));
    const doDevicesWork = this.#refused.length + this.#down.size === 0;
    const facts = { off, offByFencing, doDevicesWork, preferred: this.#preferred };
    const due = advisedCommands(problemText(report), site.names, facts).filter((command) => {
      const last = this.#advisedAt.get(`${report.node} ${command}`);
      return last === undefined || site.now() - last > REPEAT_MS;
    });
    return due.length === 0 ? undefined : oneOf(due, this.#random);
  }
}
