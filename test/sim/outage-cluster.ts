import { expect } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { SeededRandom } from "../../src/core/random.ts";
import { findProblems } from "../../src/health/problems.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { ActiveOnce } from "./checkers/active-once.ts";
import { CibNeverForks } from "./checkers/cib-never-forks.ts";
import { FrameOnce } from "./checkers/frame-once.ts";
import { OneDcPerTerm } from "./checkers/one-dc-per-term.ts";
import { type ClusterRun, newDaemon } from "./cluster-simulation.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import { profileOf, type SmallDefinition, smallDefinition } from "./small-cluster.ts";

export interface OutageSetup extends SmallDefinition, Pick<ClusterRun, "wrap"> {
  /** Two histories may arise that no epoch tells apart. */
  readonly mayFork?: boolean;
  readonly nodes?: number;
  /** The contents of the `quorum` map. */
  readonly quorum?: string;
  /** Changes the text of the definition. */
  readonly rewrite?: (text: string) => string;
}

export const CONFIRM = { method: "fence", action: "confirm", author: "alice" } as const;

/** A running cluster with the exclusive resource `db`. Each action returns once its effects are over. */
export class OutageCluster {
  readonly cluster: SimulatedCluster;
  readonly text: string;

  constructor({ nodes = 2, quorum = "", wrap, mayFork, rewrite, ...parts }: OutageSetup = {}) {
    const names = Array.from({ length: nodes }, (_, i) => `node${i + 1}`);
    const resources = "  db: { agent: dummy, meta: { harmless-twice: false } }\n";
    const text = `${smallDefinition(names, { resources, ...parts })}quorum: { ${quorum} }\n`;
    this.text = rewrite?.(text) ?? text;
    const definition = loadDefinition(this.text).definition!;
    const run = { seed: 1, profile: profileOf("fencing", nodes), ...(wrap && { wrap }) };
    const [frames, random] = [new FrameOnce(), new SeededRandom(1)];
    this.cluster = new SimulatedCluster({
      ...{ names, links: 1, seed: 1, traceLimit: 5_000 },
      checkers: [
        new ActiveOnce((thing) => thing === "db", 0),
        ...(mayFork ? [] : [new CibNeverForks(), new OneDcPerTerm()]),
        frames,
      ],
      newDaemon: (host, incarnation) =>
        newDaemon(run, { definition }, random, host, incarnation, frames),
    });
    this.cluster.startAll();
    this.cluster.runFor(5_000);
  }

  holders(): string[] {
    return this.cluster.hosts
      .filter(({ world }) => world.active().size > 0)
      .map(({ name }) => name);
  }

  shutDown(name: string): void {
    const host = this.cluster.host(name);
    host.deliver({ kind: "shutdown", mode: "leave" });
    expect(this.cluster.runUntil(() => host.daemon === undefined, 20_000)).toBe(true);
    host.powerOff();
    this.cluster.runFor(3_000);
  }

  powerOff(...names: string[]): void {
    for (const name of names) this.cluster.host(name).powerOff();
  }

  boot(...names: string[]): void {
    for (const name of names) this.cluster.power.pressButton(name, 100);
    this.cluster.runFor(8_000);
  }

  split(...sides: string[][]): void {
    this.cluster.network.partition(sides.length > 0 ? sides : [["node1"], ["node2"]], 1);
  }

  heal(): void {
    this.cluster.network.healAll();
    this.cluster.runFor(5_000);
  }

  ask(name: string, request: ControlRequest): ControlReply | undefined {
    let reply: ControlReply | undefined;
    this.cluster.host(name).request(request, (answer) => {
      reply = answer;
    });
    this.cluster.runUntil(() => reply !== undefined, 30_000, 1);
    return reply;
  }

  /** Returns the result of a request that must succeed. */
  run(name: string, request: ControlRequest): unknown {
    const reply = this.ask(name, request);
    expect(reply, JSON.stringify(reply?.ok || reply)).toMatchObject({ ok: true });
    return reply?.ok && reply.result;
  }

  confirm(name: string, target: string, staysOff = false): void {
    const report = this.run(name, { ...CONFIRM, target, staysOff });
    expect(report).toMatchObject({ outcome: "confirmed-by-operator" });
    this.cluster.runFor(3_000);
  }

  /** Applies the definition with a comment added, and returns its text. */
  edit(name: string, comment: string): string {
    const text = `${this.text}# ${comment}\n`;
    this.run(name, { method: "config-apply", text, author: "bob" });
    return text;
  }

  status(name: string): StatusReport {
    return this.run(name, { method: "status" }) as StatusReport;
  }

  /** The problems in that node's status, with their remedies. */
  problems(name: string): string {
    return JSON.stringify(findProblems(this.status(name)));
  }

  /** Asserts that all nodes vote and have the same CIB, with that definition. */
  expectUnited(text = this.text): void {
    const { hosts } = this.cluster;
    for (const host of hosts) {
      expect(this.status(host.name).quorum).toMatchObject({ quorate: true, votes: hosts.length });
      expect(this.cluster.observe(host)?.cib).toEqual(this.cluster.observe(hosts[0]!)?.cib);
      expect(host.definitionText).toBe(text);
    }
    expect(this.holders()).toHaveLength(1);
  }
}
