import { SeededRandom } from "../../../src/core/random.ts";
import type { RecordAnswer, RecordRequest } from "../../../src/model/agents/agent-record.ts";
import {
  type ActionResult,
  type DatabaseAction,
  runAction,
} from "../../../src/replication/database-actions.ts";
import { DatabaseInstance } from "../../../src/replication/database-instance.ts";
import { nodeOf, parseRecord } from "../../../src/replication/database-record.ts";
import type {
  InstanceSettings,
  Procedure,
  Step,
} from "../../../src/replication/replication-steps.ts";
import { ModelledNode, type Surroundings } from "./modelled-node.ts";
import { contains, type Entry, MODEL, type ModelledServer, positionOf } from "./modelled-server.ts";

const TICK_MS = 100;

interface Call {
  readonly procedure: Procedure<ActionResult>;
  next: IteratorResult<Step, ActionResult>;
}

/**
 * The real actions on modelled nodes, interleaved step by step, with clients that commit on every primary.
 * There is no fencing and no DC: a test may call any action on any node.
 */
export class ModelledDatabase implements Surroundings {
  readonly random: SeededRandom;
  readonly nodes: readonly ModelledNode[];
  /** Servers that cannot reach each other, as "A B". */
  readonly cutLinks = new Set<string>();
  /** Nodes without quorum, with the answer that their daemon keeps giving. */
  readonly staleViews = new Map<string, RecordAnswer>();
  /** Nodes whose agent takes no step. Their server keeps running. */
  readonly stalled = new Set<string>();
  /** The share of swaps that time out, and take effect later. */
  lateShare = 0;
  clientsArePaused = false;
  attachesWithBacklog = false;
  /** Each call reads them anew. */
  settings: Omit<InstanceSettings, "self">;
  /** In the order of the nodes. */
  sites: readonly string[] = [];
  now = 0;
  promotions = 0;
  lastConfirmed: Entry | undefined;
  readonly #records = new Map<string, string>();
  readonly #lateSwaps: (() => unknown)[] = [];
  readonly #calls = new Map<ModelledNode, Call>();
  /** The log of the last primary that has ended an election. */
  #official: ModelledServer | undefined;

  constructor(seed: number, size: number, withoutReplica: InstanceSettings["withoutReplica"]) {
    this.random = new SeededRandom(seed);
    this.nodes = Array.from(
      { length: size },
      (_, index) => new ModelledNode(`node${index + 1}`, this),
    );
    this.settings = {
      resource: "db",
      nodes: [],
      dataDirectory: "/data",
      durability: "sync",
      withoutReplica,
    };
  }

  get recorded() {
    return parseRecord(this.#records.get("db") ?? "");
  }

  get primary(): ModelledNode | undefined {
    return this.nodes.find(({ name }) => name === nodeOf(this.recorded.primary));
  }

  reach(from: string, to: string): ModelledServer | undefined {
    if (this.cutLinks.has(`${from} ${to}`)) return undefined;
    return this.nodes.find(({ name }) => name === to)?.server;
  }

  record(
    node: string,
    { name, attribute = "", swap }: Omit<RecordRequest, "method">,
  ): RecordAnswer | undefined {
    const stale = this.staleViews.get(node);
    if (swap === undefined)
      return stale && attribute === "paceline-peer-db" ? stale : this.view(name, attribute);
    if (stale) return undefined;
    const apply = () =>
      (this.#records.get(name) ?? "") === swap.expected && this.#records.set(name, swap.value);
    if (this.random.next() >= this.lateShare)
      return apply() ? { value: swap.value, nodes: [] } : undefined;
    this.#lateSwaps.push(apply);
    return undefined;
  }

  view(record = "db", attribute = "paceline-peer-db"): RecordAnswer {
    const nodes = this.nodes.map(({ name, attributes }, index) => ({
      name,
      ...(this.sites[index] !== undefined && { site: this.sites[index] }),
      addresses: [],
      isOnline: true,
      value: attributes[attribute] ?? "",
    }));
    return { value: this.#records.get(record) ?? "", nodes };
  }

  /** Abandons the node's current action. */
  call(node: ModelledNode, action: DatabaseAction, isCandidate = false): void {
    const engine = { ...MODEL, attachesWithBacklog: this.attachesWithBacklog };
    const db = new DatabaseInstance(engine, { ...this.settings, self: node.name, isCandidate });
    const procedure = runAction(db, action);
    this.#calls.set(node, { procedure, next: procedure.next() });
  }

  /** Runs until the current actions of these nodes have ended. Throws at an action's timeout. */
  finishCalls(nodes: readonly ModelledNode[]): void {
    const calls = nodes.map((node) => this.#calls.get(node));
    for (const end = this.now + 90_000; calls.some((call) => call && !call.next.done);) {
      if (this.now >= end) throw new Error("an action has timed out");
      this.runFor(TICK_MS);
    }
  }

  reboot(node: ModelledNode): void {
    node.losePower();
    this.call(node, "start");
  }

  runFor(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now += TICK_MS) {
      if (this.random.next() < 0.1) this.#lateSwaps.shift()?.();
      for (const node of this.nodes) {
        node.work();
        this.#serveClients(node);
        if (!this.stalled.has(node.name)) this.#runAgent(node);
      }
    }
  }

  #runAgent(node: ModelledNode): void {
    const call = this.#calls.get(node);
    if (call === undefined) {
      if (this.random.next() < 0.2) this.call(node, "monitor");
      return;
    }
    for (
      let steps = this.random.below(20);
      steps > 0 && !call.next.done && node.resumesAt <= this.now;
      steps--
    ) {
      const { name, args } = call.next.value;
      call.next = call.procedure.next(Reflect.apply(node.steps[name], undefined, args));
      if (name === "allow" && node === this.primary) this.#checkPrimary(node.server);
    }
    if (!call.next.done) return;
    this.#calls.delete(node);
    if (node.marks.has("failed")) this.reboot(node);
  }

  #checkPrimary(server: ModelledServer | undefined): void {
    if (server?.state !== "primary" || server === this.#official) return;
    this.#official = server;
    this.promotions++;
    if (this.lastConfirmed) this.#expectKept(this.lastConfirmed);
  }

  #serveClients({ server }: ModelledNode): void {
    if (server?.state !== "primary") return;
    if (this.random.next() < 0.25 && !this.clientsArePaused) server.commit();
    const commit = server.takeConfirmed();
    if (commit === undefined) return;
    this.#expectKept(commit);
    if (commit.index > (this.lastConfirmed?.index ?? 0)) this.lastConfirmed = commit;
  }

  #expectKept(commit: Entry): void {
    if (this.#official && contains(this.#official.received, commit)) return;
    throw new Error(
      `at ${this.now} ms, the primary lacks the confirmed commit ${positionOf(commit)}: ${this.view().value}`,
    );
  }
}
