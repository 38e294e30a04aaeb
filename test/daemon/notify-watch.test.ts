import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import { keptNote } from "../../src/controller/contracts/surplus-copies.ts";
import { note } from "../../src/core/note.ts";
import type { WatchedNode } from "../../src/daemon/alerts/alert-watch.ts";
import { NotifyWatch } from "../../src/daemon/alerts/notify-watch.ts";
import { REPEATED } from "../../src/lrm/outcome-note.ts";
import type { AgentOutcome } from "../../src/model/agents/operation.ts";
import type { Definition } from "../../src/model/definition/definition.ts";
import { type NotifyState, notifyArguments } from "../../src/model/definition/notify-settings.ts";

function definition(resources: string): Definition {
  const text = `cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { no-quorum-policy: ignore }
checks: { haproxy: { command: killall -0 haproxy } }
resources:
${resources}`;
  const loaded = loadDefinition(text);
  if (loaded.definition === undefined) throw new Error(JSON.stringify(loaded.diagnostics));
  return loaded.definition;
}

const VIP =
  "  vip: { agent: dummy, prefer: [node1, node2], requires: haproxy, notify: /etc/notify.sh }\n";

/** A node whose agents answer as it is told, and what scripts are told of it. */
class Notified {
  readonly told: string[] = [];
  readonly states = new Map<string, NotifyState>();
  attributes: Record<string, string> = { haproxy: "1" };
  #next: readonly NodeOutput[] = [];
  #runs = 0;
  #watch: NotifyWatch;

  constructor(resources = VIP) {
    this.#watch = this.#begin(resources);
  }

  /** The daemon is restarted, and knows of the earlier one what scripts were told. */
  restart(resources = VIP): void {
    this.#watch = this.#begin(resources);
  }

  #begin(resources: string): NotifyWatch {
    const node: WatchedNode = {
      step: () => this.#next,
      nextDeadline: () => undefined,
      attributes: () => this.attributes,
      observe: () => {
        throw new Error("nothing of it is needed");
      },
    };
    return new NotifyWatch(node, {
      settings: definition(resources).notify ?? [],
      told: new Map(this.states),
      tell: ({ settings, state }) => {
        this.states.set(settings.resource, state);
        this.told.push(notifyArguments(settings, state, "node1").join(" "));
      },
    });
  }

  step(input: NodeInput, ...outputs: NodeOutput[]): void {
    this.#next = outputs;
    this.#watch.step(0, input);
  }

  define(resources: string): void {
    const next = definition(resources);
    const facts = { text: next.text, version: 2, isCurrent: true };
    this.step({ kind: "tick" }, { kind: "definition", definition: next, ...facts });
  }

  run(resource: string, action: string, rc: number, interval = "0", ...said: NodeOutput[]): void {
    const runId = ++this.#runs;
    const agent = { class: "ocf", provider: "paceline", type: "dummy" };
    const env = { OCF_RESKEY_CRM_meta_interval: interval };
    const command = { runId, action, resource, agent, env, params: {}, timeoutMs: 1000 };
    this.step({ kind: "tick" }, { kind: "run", command });
    const outcome: AgentOutcome = { rc, reason: "exited", stdout: "", stderr: "", durationMs: 1 };
    this.step({ kind: "agent-done", runId, outcome }, ...said);
  }
}

const vip = (state: NotifyState) => `INSTANCE vip ${state} 20`;

test("a resource that starts, fails, starts again and stops", () => {
  const node = new Notified();
  node.step({ kind: "tick" });
  expect(node.told).toEqual([]);
  node.run("vip", "monitor", 7);
  node.run("vip", "start", 0);
  node.run("vip", "monitor", 0, "2000");
  node.run("vip", "monitor", 7, "2000");
  node.run("vip", "stop", 0);
  node.run("vip", "start", 0);
  node.run("vip", "stop", 0);
  expect(node.told).toEqual(
    (["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER", "BACKUP"] as const).map(vip),
  );
});

test("a monitor whose failure does not count runs no script", () => {
  const node = new Notified();
  node.run("vip", "start", 0);
  node.run("vip", "monitor", 7, "2000", note("info", REPEATED, "it is repeated"));
  node.run("vip", "monitor", 0, "2000");
  expect(node.told).toEqual([vip("MASTER")]);
});

/** Attributes change with what checks and interfaces tell. */
const PROBED: NodeInput = { kind: "probed", check: "haproxy", passed: [] };

test("a node where it can't run is at fault: a check fails, there is no link, its start has failed", () => {
  const node = new Notified();
  node.run("vip", "monitor", 7);
  node.attributes = { haproxy: "0" };
  node.step(PROBED);
  node.attributes = { haproxy: "1" };
  node.step(PROBED);
  node.attributes = { haproxy: "1", "interface-fault-vip": "no-carrier:eth0" };
  node.step(PROBED);
  node.attributes = { haproxy: "1" };
  node.step(PROBED);
  node.run("vip", "start", 1);
  node.run("vip", "stop", 0);
  // After a cleanup the cluster looks anew.
  node.run("vip", "monitor", 7);
  expect(node.told).toEqual(
    (["BACKUP", "FAULT", "BACKUP", "FAULT", "BACKUP", "FAULT", "BACKUP"] as const).map(vip),
  );
});

test("a daemon that is restarted repeats nothing, and tells what has changed meanwhile", () => {
  const node = new Notified();
  node.run("vip", "monitor", 7);
  node.run("vip", "start", 0);
  node.restart();
  node.step({ kind: "tick" });
  node.run("vip", "monitor", 0);
  expect(node.told).toEqual([vip("BACKUP"), vip("MASTER")]);
  node.restart();
  node.run("vip", "monitor", 7);
  expect(node.told).toEqual([vip("BACKUP"), vip("MASTER"), vip("BACKUP")]);
});

test("who keeps it after a split is told again that it is the holder", () => {
  const node = new Notified();
  node.run("vip", "monitor", 0);
  const kept = keptNote({ resource: "vip", node: "node1", others: ["node2"] });
  node.step({ kind: "tick" }, kept);
  node.step({ kind: "tick" });
  expect(node.told).toEqual([vip("MASTER"), vip("MASTER")]);
});

test("a group is the holder when all of it runs, and is no more when nothing of it does", () => {
  const node = new Notified(`  ip: { agent: dummy }
  web: { agent: dummy, notify: { master: /etc/web.sh } }
  site: { group: [ip, web], notify: /etc/site.sh }
`);
  node.run("ip", "monitor", 7);
  node.run("web", "monitor", 7);
  node.run("ip", "start", 0);
  node.run("web", "start", 0);
  node.run("web", "stop", 0);
  node.run("ip", "stop", 0);
  expect(node.told).toEqual([
    "INSTANCE web BACKUP 100",
    "GROUP site BACKUP 0",
    "INSTANCE web MASTER 100",
    "GROUP site MASTER 0",
    "INSTANCE web BACKUP 100",
    "GROUP site BACKUP 0",
  ]);
});

test("a node that leaves, or a resource that is removed, is told to stop; a restart is not", () => {
  const exit = (reason: string): NodeOutput => ({ kind: "exit", code: 0, reason });
  const node = new Notified();
  node.run("vip", "monitor", 0);
  node.step({ kind: "shutdown", mode: "stop" }, exit("restarted"));
  expect(node.told).toEqual([vip("MASTER")]);
  node.restart();
  node.run("vip", "monitor", 0);
  node.define("  other: { agent: dummy, requires: haproxy }\n");
  expect(node.told).toEqual([vip("MASTER")]);
  node.run("vip", "stop", 0);
  expect(node.told).toEqual([vip("MASTER"), vip("STOP")]);
  node.define(VIP);
  node.step({ kind: "shutdown", mode: "leave" });
  node.step({ kind: "tick" }, exit("left the cluster"));
  expect(node.told).toEqual([vip("MASTER"), vip("STOP"), vip("BACKUP"), vip("STOP")]);
});

test("a holder reports FAULT while it has no link, even if it keeps the address", () => {
  const node = new Notified();
  node.run("vip", "start", 0);
  node.attributes = { "interface-fault-vip": "no-carrier:eth0" };
  node.step(PROBED);
  node.attributes = {};
  node.step(PROBED);
  expect(node.told).toEqual((["MASTER", "FAULT", "MASTER"] as const).map(vip));
});
