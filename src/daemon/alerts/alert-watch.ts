import type { NodeInput, NodeOutput } from "../../controller/contracts/node-io.ts";
import { KEPT_HERE } from "../../controller/contracts/surplus-copies.ts";
import type { NodeBelief } from "../../controller/node.ts";
import type { Machine } from "../../core/machine.ts";
import type { Note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import { describeExitCode } from "../../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { isAbout, TURNS } from "../../model/definition/alert-selection.ts";
import type { AlertSettings } from "../../model/definition/definition.ts";
import type { DrillResult } from "../../model/definition/drill-result.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { resourceOf } from "../../model/reports/incident-times.ts";
import { ChangedAttributes } from "./changed-attributes.ts";
import { EndedFencings } from "./ended-fencings.ts";
import { IncidentBoundaries } from "./incident-boundaries.ts";
import { type EndedRun, WatchedRuns } from "./watched-runs.ts";

/** An event that alerts report. The variables are Pacemaker's (Pacemaker Explained, "Alerts"). */
export interface AlertEvent {
  readonly subject: "nodes" | "fencing" | "resources" | "attributes" | "incidents" | typeof TURNS;
  /** `CRM_alert_*` without that prefix. */
  readonly variables: Readonly<Record<string, string>>;
}

export type AlertListener = (alerts: readonly AlertSettings[], event: AlertEvent) => void;

/** A node's machine, with the state that its observers read. */
export interface WatchedNode extends Machine<NodeInput, NodeOutput> {
  observe(): Pick<NodeBelief, "view" | "cib" | "isCibCurrent">;
  /** The node's transient attributes. */
  attributes(): Readonly<Record<string, string>>;
}

const META_INTERVAL = "OCF_RESKEY_CRM_meta_interval";

/** Actions that do not change the state of a resource and send no alert. */
const SILENT: ReadonlySet<string> = new Set(["meta-data", "validate-all", "announce", "notify"]);

/** Timeline phases that begin and end an incident. */
const PHASES: ReadonlySet<string> = new Set(["fault", "stable"]);

/**
 * Observes a node's machine for alerts; it decides nothing and changes nothing. As in Pacemaker, a
 * node reports the operations that it ran itself, every node that joins or leaves, and every
 * fencing that it sees; so several nodes report the same fencing. An attribute is reported by the
 * node that has it.
 */
export class AlertWatch implements Machine<NodeInput, NodeOutput> {
  readonly #node: WatchedNode;
  readonly #self: string;
  readonly #listener: AlertListener;
  readonly #runs = new WatchedRuns();
  /** The last exit code of each recurring monitor: the same code again sends no alert. */
  readonly #monitored = new Map<string, number | undefined>();
  readonly #boundaries = new IncidentBoundaries();
  readonly #fencings: EndedFencings;
  readonly #attributes: ChangedAttributes;
  #alerts: readonly AlertSettings[];
  #members: ReadonlySet<string>;

  constructor(
    node: WatchedNode,
    self: string,
    alerts: readonly AlertSettings[],
    tell: AlertListener,
  ) {
    this.#node = node;
    this.#self = self;
    this.#alerts = alerts;
    this.#listener = tell;
    this.#members = new Set([self]);
    this.#fencings = new EndedFencings(node.observe().cib.fencing);
    this.#attributes = new ChangedAttributes(self);
    this.#attributeChanges();
  }

  nextDeadline(): Instant | undefined {
    return this.#node.nextDeadline();
  }

  step(now: Instant, input: NodeInput): readonly NodeOutput[] {
    if (input.kind === "clock") this.#fencings.clock(input.wall);
    const outputs = this.#node.step(now, input);
    const ended = this.#runs.follow(input, outputs);
    for (const output of outputs) {
      if (output.kind === "definition") this.#configure(output.definition?.alerts ?? this.#alerts);
    }
    if (this.#alerts.length > 0) this.#observe(ended, outputs);
    return outputs;
  }

  #configure(alerts: readonly AlertSettings[]): void {
    // Events from before the first alert was configured are not reported.
    if (this.#alerts.length === 0) {
      const { view, cib } = this.#node.observe();
      if (view !== undefined) this.#members = new Set(view.members);
      this.#fencings.take(cib.fencing);
      this.#attributes.take(undefined);
    }
    this.#alerts = alerts;
  }

  #observe(ended: EndedRun | undefined, outputs: readonly NodeOutput[]): void {
    if (ended !== undefined) this.#ended(ended);
    for (const output of outputs) {
      if (output.kind === "timeline") this.#incident(output.entry);
      if (output.kind === "note" && output.event === KEPT_HERE) this.#kept(output);
    }
    const { view, cib } = this.#node.observe();
    if (view !== undefined) this.#nodes(view.members);
    for (const record of this.#fencings.take(cib.fencing)) {
      this.#emit("fencing", fencingVariables(record));
    }
    this.#attributeChanges();
  }

  #attributeChanges(): void {
    // Reading the attributes would otherwise cost time in every step.
    const isWanted = this.#alerts.some((alert) => isAbout(alert, "attributes"));
    const snapshot = isWanted
      ? { ...this.#node.observe(), transient: this.#node.attributes() }
      : undefined;
    for (const [name, value] of this.#attributes.take(snapshot)) {
      const variables = { attribute_name: name, attribute_value: value };
      this.#emit("attributes", { kind: "attribute", node: this.#self, ...variables });
    }
  }

  #ended({ command, outcome }: EndedRun): void {
    if (SILENT.has(command.action)) return;
    if (command.isRetry === true && !(command.action === "start" && outcome.rc === 0)) return;
    const interval = command.env[META_INTERVAL] ?? "0";
    if (command.action === "monitor") {
      // Probes send no alert, and a recurring monitor sends one only when its result changes.
      const key = `${command.resource} ${interval}`;
      const known = this.#monitored.get(key);
      this.#monitored.set(key, outcome.rc);
      if (interval === "0" || known === outcome.rc || (known === undefined && outcome.rc === 0)) {
        return;
      }
    }
    this.#emit("resources", resourceVariables(this.#self, command, outcome, interval));
  }

  /** Reported like a start, so that a script routes the address in a provider's network again. */
  #kept({ message, fields }: Note): void {
    const outcome = { rc: 0, durationMs: 0, message };
    const command = { action: "start", resource: String(fields?.["resource"]) };
    this.#emit("resources", resourceVariables(this.#self, command, outcome, "0"));
  }

  #nodes(members: readonly string[]): void {
    const before = this.#members;
    this.#members = new Set(members);
    for (const name of members) if (!before.has(name)) this.#nodeChanged(name, "member");
    for (const name of before) if (!this.#members.has(name)) this.#nodeChanged(name, "lost");
  }

  #nodeChanged(node: string, desc: string): void {
    this.#emit("nodes", { kind: "node", node, desc });
  }

  #incident(entry: TimelineEntry): void {
    if (entry.origin?.split("/")[0] !== this.#self) return;
    if (entry.drill !== undefined) {
      const variables = drillVariables(this.#self, entry.message, entry.drill);
      for (const subject of ["incidents", TURNS] as const) this.#emit(subject, variables);
    }
    if (PHASES.has(entry.phase)) this.#emit("incidents", incidentVariables(this.#self, entry));
    for (const turn of this.#boundaries.after(entry)) {
      this.#emit(TURNS, incidentVariables(this.#self, turn));
    }
  }

  #emit(subject: AlertEvent["subject"], variables: AlertEvent["variables"]): void {
    this.#listener(this.#alerts, { subject, variables });
  }
}

/** At the end of an incident `rc` is 0 if all is well again, else 1. */
function incidentVariables(self: string, entry: TimelineEntry): Record<string, string> {
  const { phase, message, node = self, resource = resourceOf(entry), incident, left } = entry;
  return {
    kind: "incident",
    node,
    desc: message,
    task: phase,
    ...(resource === undefined ? {} : { rsc: resource }),
    ...(incident === undefined ? {} : { incident }),
    ...(phase === "stable" ? { rc: left === true ? "1" : "0" } : {}),
  };
}

function drillVariables(
  node: string,
  desc: string,
  { name, outcome }: DrillResult,
): Record<string, string> {
  return {
    kind: "drill",
    node,
    desc,
    task: "drill",
    drill: name,
    rc: outcome === "passed" ? "0" : "1",
  };
}

function resourceVariables(
  node: string,
  { action, resource, expectedRc = 0 }: Pick<AgentCommand, "action" | "resource" | "expectedRc">,
  { rc, durationMs, message }: Pick<AgentOutcome, "rc" | "durationMs" | "message">,
  interval: string,
): Record<string, string> {
  const code = rc ?? 1;
  return {
    kind: "resource",
    node,
    rsc: resource,
    task: action,
    interval,
    target_rc: String(expectedRc),
    rc: String(code),
    // Pacemaker's execution status: done, or in error.
    status: rc === undefined ? "4" : "0",
    desc: message ?? describeExitCode(code),
    exec_time: String(Math.round(durationMs)),
  };
}

function fencingVariables(record: FencingRecord): Record<string, string> {
  const done = record.outcome !== "failed";
  const how =
    record.outcome === "confirmed-by-operator" ? "confirmed by the operator" : record.outcome;
  const detail = record.detail === undefined ? "" : `: ${record.detail}`;
  return {
    kind: "fencing",
    node: record.target,
    task: record.action,
    rc: done ? "0" : "1",
    desc: `${record.action} of ${record.target} for ${record.requestedBy} (${record.reason}) ${how}${detail}`,
  };
}
