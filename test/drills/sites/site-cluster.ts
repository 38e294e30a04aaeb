import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Random } from "../../../src/core/random.ts";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { longestGapMs, now } from "../databases/confirmed-writes.ts";
import type { DrilledDatabase } from "../databases/drilled-database.ts";
import { MARIADB } from "../databases/drilled-mysql.ts";
import { POSTGRESQL } from "../databases/drilled-postgresql.ts";
import { RecoveryChecks, WRITE_PAUSE_MS } from "../databases/recovery-checks.ts";
import { WritingClients } from "../databases/writing-clients.ts";
import type { DrilledCluster, DrilledRound, Served } from "../drill.ts";
import type { Evidence } from "../drill-evidence.ts";
import type { DrillKind } from "../drill-kinds.ts";
import type { Machine } from "../safety/lab-machine.ts";
import { MachineRoom } from "../safety/machine-room.ts";
import { failedCheck } from "../safety/recovery.ts";
import { buildSites, cutLinks, DNS_SERVER, SITES, type Site, startBind } from "./site-network.ts";

const FAULTS = [
  "the primary's site loses power",
  "the primary's site is isolated",
  "the other site loses power",
  "the other site is isolated",
  "the link between the main sites fails",
  "the witness loses power",
  "the primary loses power",
] as const;

export type SiteFault = (typeof FAULTS)[number];

/** Longer than the default grace period, so that the cluster has acted on every fault. */
const LASTS_MS = 7_000;

/** etc/examples/sites.yaml under faults of whole sites, with a client that resolves the database's name. */
export class SiteCluster implements DrilledCluster {
  readonly room: MachineRoom;
  readonly checks: RecoveryChecks;
  readonly #database: DrilledDatabase;
  readonly #clients: WritingClients;
  #timer: NodeJS.Timeout | undefined;

  constructor(kind: DrillKind, edit = (text: string, _lab: string) => text) {
    const example = readFileSync(join(ROOT, "etc/examples/sites.yaml"), "utf8");
    const database = kind.sites === "mariadb" ? MARIADB : POSTGRESQL;
    const define = (lab: string): string =>
      edit(example, lab)
        .replace("    postgresql:", `    ${database.protocol}:`)
        .replace("transport: unicast", `$&, key-file: ${lab}/key`)
        .replace("/etc/paceline/dns.key", `${lab}/dns.key`);
    this.#database = database;
    this.room = new MachineRoom(kind, define, database);
    this.#clients = new WritingClients(this.room.lab, database.protocol, WRITE_PAUSE_MS);
    this.checks = new RecoveryChecks(this.room, this.#clients, database);
    buildSites(this.room);
    startBind(this.room, example);
  }

  get nodes(): readonly LabNode[] {
    return this.room.lab.nodes;
  }

  get counts(): Readonly<Record<string, number>> {
    return { ...this.room.counts, "confirmed writes": this.#clients.confirmed.length };
  }

  machinesAt(...sites: Site[]): Machine[] {
    return sites.flatMap((site) => SITES[site].map((number) => this.room.machines[number - 1]!));
  }

  /** The site of the primary, and the other main site. */
  mainSites(): [Site, Site] {
    return this.machinesAt("east").includes(this.checks.writer())
      ? ["east", "west"]
      : ["west", "east"];
  }

  async start(): Promise<void> {
    const { room, checks } = this;
    const data = this.machinesAt("east", "west");
    room.start();
    await checks.awaitNo(() => failedCheck(room));
    await checks.awaitNo(async () => {
      const admitted = await Promise.all(data.map(({ node }) => this.#database.admitClients(node)));
      return admitted.includes(false) ? "a server does not admit clients" : undefined;
    });
    this.#timer = setInterval(() => {
      this.#clients.ensure("address", room.lab.clientNamespace, `db.example.org@${DNS_SERVER}`, 2);
      for (const { name, node, isUp } of data)
        if (isUp) this.#clients.ensure(name, node.namespace, "127.0.0.1");
    }, 100);
    await this.awaitHealth();
  }

  /** Every seven rounds have each fault once. */
  rounds(count: number, random: Random): DrilledRound[] {
    let left: SiteFault[] = [];
    return Array.from({ length: count }, () => {
      if (left.length === 0) left = [...FAULTS];
      const [fault] = left.splice(random.below(left.length), 1);
      return { name: fault!, play: () => this.play(fault!) };
    });
  }

  /** `served` is the longest time without a commit through the name. Throws on a violation. */
  async play(fault: SiteFault): Promise<Served> {
    const { room, checks } = this;
    const [home] = this.mainSites();
    room.note(`${fault}; the primary is on ${checks.writer().name}`);
    room.count("faults");
    const begun = now();
    const spared = this.#inject(fault);
    await sleep(LASTS_MS);
    await checks.awaitNo(() =>
      checks.trouble(spared?.map(({ node }) => node) ?? [checks.writer().node]),
    );
    const served = this.#gapSince(begun);
    if (spared !== undefined && !fault.includes("primary's site") && this.mainSites()[0] !== home)
      throw new Error(`the primary has left site ${home}`);
    const healed = now();
    room.note(`the fault ends; the longest time without a commit was ${served} ms`);
    this.heal();
    await this.awaitHealth();
    room.note(`recovered; the longest time without a commit was ${this.#gapSince(healed)} ms`);
    return { served };
  }

  switchOff(machines: readonly Machine[]): void {
    // A halt takes a moment, in which the other machines of the site must not react.
    for (const { node } of machines) this.room.lab.setCable(node, false);
    for (const machine of machines) {
      machine.outages = 1;
      machine.halt();
    }
    for (const { node } of machines) this.room.lab.setCable(node, true);
  }

  heal(): void {
    cutLinks(this.room, []);
    for (const machine of this.room.machines) machine.outages = 0;
  }

  /** Waits until every copy follows, and status says that the loss of any site would be survived. */
  async awaitHealth(): Promise<void> {
    const data = this.machinesAt("east", "west").map(({ node }) => node);
    await this.checks.awaitNo(
      async () =>
        (await this.checks.trouble(data)) ??
        (await this.#forecastTrouble()) ??
        (await failedCheck(this.room, "FLAPPING")),
    );
    if (this.#database.protocol === "mysql") await this.checks.awaitEqualRows(data);
  }

  records(): Evidence {
    return this.checks.records();
  }

  close(): void {
    clearInterval(this.#timer);
    this.room.close();
  }

  /** Returns the data nodes that must go on, unless the cluster may choose. */
  #inject(fault: SiteFault): Machine[] | undefined {
    const [home, other] = this.mainSites();
    const data = this.machinesAt(home, other);
    if (fault === "the link between the main sites fails") {
      cutLinks(this.room, [[home, other]]);
      return undefined;
    }
    const site = fault.includes("witness") ? "office" : fault.includes("other") ? other : home;
    const lost =
      fault === "the primary loses power" ? [this.checks.writer()] : this.machinesAt(site);
    if (fault.endsWith("power")) this.switchOff(lost);
    else
      cutLinks(this.room, [
        [home, other],
        [site, "office"],
      ]);
    return data.filter((machine) => !lost.includes(machine));
  }

  async #forecastTrouble(): Promise<string | undefined> {
    const report = await this.checks.writer().node.report();
    const { nodeLosses, siteLosses = [], resources = [] } = report ?? {};
    if (nodeLosses === undefined || siteLosses.length < 3) return "there is no forecast";
    const [gap] = [...nodeLosses, ...siteLosses].flatMap(({ gaps }) => gaps);
    const isSafe = resources.some(({ replication }) => replication?.siteLoss?.isSafe);
    return gap?.reason ?? (isSafe ? undefined : "commits are confirmed at the primary's site");
  }

  #gapSince(since: number): number {
    const remote = this.#clients.confirmed.filter(({ key }) => key.startsWith("address"));
    return Math.round(longestGapMs(remote, since));
  }
}
