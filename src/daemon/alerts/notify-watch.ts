import type { NodeInput, NodeOutput } from "../../controller/contracts/node-io.ts";
import { KEPT_HERE } from "../../controller/contracts/surplus-copies.ts";
import type { Instant } from "../../core/units.ts";
import { isActiveCode, OCF } from "../../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import type { NotifySettings, NotifyState } from "../../model/definition/notify-settings.ts";
import { interfaceFaultName, readInterfaceFault } from "../../model/network/interface-fault.ts";
import type { WatchedNode } from "./alert-watch.ts";
import { type EndedRun, WatchedRuns } from "./watched-runs.ts";

/** The new state of a resource on this node. */
export interface NotifyChange {
  readonly settings: NotifySettings;
  readonly state: NotifyState;
}

export interface NotifyPorts {
  readonly settings: readonly NotifySettings[];
  /** The last reported state of each resource, including reports by the previous daemon. */
  readonly told: ReadonlyMap<string, NotifyState>;
  readonly isObserving?: boolean;
  readonly tell: (change: NotifyChange) => void;
}

/** The state of a primitive on this node, according to the last conclusive run of its agent. */
type Condition = "active" | "inactive" | "failed" | "not-startable";

/** Inputs that can change the state of a resource or check without causing any output. */
const STATE_INPUTS: ReadonlySet<NodeInput["kind"]> = new Set(["agent-done", "probed", "network"]);

const META_INTERVAL = "OCF_RESKEY_CRM_meta_interval";

/**
 * Observes a node's machine for notify scripts; it decides nothing and changes nothing.
 *
 *     MASTER    all of the resource runs here
 *     BACKUP    none of it runs here, and it could
 *     FAULT     it has failed here, or can't run here: a required check fails, the interface has no link
 *     STOP      the node leaves the cluster
 *
 * 1. A script runs when the state differs from the last one reported, which is kept on disk: a restart repeats nothing.
 * 2. While only a part of the resource runs, or agents have not checked it yet, the last state stays.
 * 3. If a resource was active twice, as after a split, the node that keeps it reports MASTER again: the other node did so
 *    later, and its script may have changed a route or a file elsewhere (as `notify_master_rx_lower_pri` in keepalived).
 * 4. A resource that was removed from the definition reports STOP once it has stopped.
 * 5. With `observe-only`, the states are recorded but no script runs, because the other manager runs them.
 */
export class NotifyWatch implements WatchedNode {
  readonly #node: WatchedNode;
  readonly #tell: NotifyPorts["tell"];
  readonly #reported: Map<string, NotifyState>;
  readonly #runs = new WatchedRuns();
  readonly #conditions = new Map<string, Condition>();
  #settings: readonly NotifySettings[];
  /** Resources that were removed from the definition but have not stopped here yet. */
  #removed: readonly NotifySettings[] = [];
  #isLeaving = false;
  #isObserving: boolean;

  constructor(node: WatchedNode, { settings, told, tell, isObserving = false }: NotifyPorts) {
    this.#isObserving = isObserving;
    this.#node = node;
    this.#settings = settings;
    this.#reported = new Map(told);
    this.#tell = tell;
  }

  nextDeadline(): Instant | undefined {
    return this.#node.nextDeadline();
  }

  observe(): ReturnType<WatchedNode["observe"]> {
    return this.#node.observe();
  }

  attributes(): Readonly<Record<string, string>> {
    return this.#node.attributes();
  }

  step(now: Instant, input: NodeInput): readonly NodeOutput[] {
    const outputs = this.#node.step(now, input);
    const ended = this.#runs.follow(input, outputs);
    if (ended !== undefined) this.#ended(ended);
    this.#isLeaving ||=
      (input.kind === "shutdown" && input.mode === "leave") ||
      (input.kind === "request" && input.request.method === "leave");
    const kept = new Set<string>();
    for (const output of outputs) {
      if (output.kind === "definition" && output.definition !== undefined) {
        this.#isObserving = output.definition.choices.isObserving === true;
        this.#define(output.definition.notify ?? []);
      }
      if (output.kind === "note" && output.event === KEPT_HERE) {
        kept.add(String(output.fields?.["resource"]));
      }
    }
    if (this.#settings.length + this.#removed.length === 0) return outputs;
    // Reading the attributes is costly, and most steps of an idle cluster have no effect.
    if (outputs.length === 0 && !STATE_INPUTS.has(input.kind)) return outputs;
    this.#reportChanges(kept);
    if (this.#isLeaving && outputs.some(({ kind }) => kind === "exit")) this.#left();
    return outputs;
  }

  #define(settings: readonly NotifySettings[]): void {
    const names = new Set(settings.map(({ resource }) => resource));
    const gone = [...this.#settings, ...this.#removed].filter(({ resource }) => {
      return !names.has(resource) && this.#reported.has(resource);
    });
    this.#removed = gone;
    this.#settings = settings;
  }

  #reportChanges(kept: ReadonlySet<string>): void {
    const attributes = this.#node.attributes();
    for (const settings of this.#settings) {
      const { resource, members } = settings;
      const state = this.#stateOf(settings, attributes);
      const isKept = state === "MASTER" && members.some((member) => kept.has(member));
      if (state !== undefined && (isKept || state !== this.#reported.get(resource))) {
        this.#report({ settings, state });
      }
    }
    for (const settings of this.#removed) {
      const isActive = settings.members.some((each) => this.#conditions.get(each) === "active");
      if (isActive) continue;
      if (this.#reported.get(settings.resource) !== "STOP")
        this.#report({ settings, state: "STOP" });
      this.#removed = this.#removed.filter((each) => each !== settings);
    }
  }

  #report(change: NotifyChange): void {
    this.#reported.set(change.settings.resource, change.state);
    const settings = { ...change.settings, commands: { states: new Map() } };
    this.#tell(this.#isObserving ? { ...change, settings } : change);
  }

  #stateOf(
    { members, requires }: NotifySettings,
    attributes: Readonly<Record<string, string>>,
  ): NotifyState | undefined {
    const conditions = members.map((member) => this.#conditions.get(member));
    if (conditions.some((each) => each === "failed" || each === "not-startable")) return "FAULT";
    const faults = members.flatMap(
      (member) => readInterfaceFault(attributes[interfaceFaultName(member)]) ?? [],
    );
    if (conditions.every((each) => each === "active")) {
      // A node that is cut off keeps its address, but serves nobody.
      return faults.some(({ code }) => code !== "unsteady") ? "FAULT" : "MASTER";
    }
    if (conditions.some((each) => each !== "inactive")) return undefined;
    const hasNoLink = faults.length > 0;
    return hasNoLink || requires.some((name) => attributes[name] === "0") ? "FAULT" : "BACKUP";
  }

  #left(): void {
    for (const settings of this.#settings) {
      if (this.#reported.get(settings.resource) !== "STOP")
        this.#report({ settings, state: "STOP" });
    }
  }

  #ended({ command, outcome }: EndedRun): void {
    const { resource } = command;
    const condition = conditionAfter(command, outcome, this.#conditions.get(resource));
    if (condition !== undefined) this.#conditions.set(resource, condition);
  }
}

function conditionAfter(
  { action, env }: AgentCommand,
  { rc }: AgentOutcome,
  before: Condition | undefined,
): Condition | undefined {
  const isActive = rc !== undefined && isActiveCode(rc);
  switch (action) {
    case "start":
    case "migrate_from":
      return isActive ? "active" : "not-startable";
    case "stop":
    case "migrate_to":
      if (rc !== OCF.success) return "failed";
      // After a failed start, the resource cannot run here until it is cleaned up.
      return before === "not-startable" ? before : "inactive";
    case "monitor": {
      if (isActive) return "active";
      const isProbe = (env[META_INTERVAL] ?? "0") === "0";
      if (!isProbe) return "failed";
      if (rc === OCF.notInstalled) return "not-startable";
      return rc === OCF.notRunning ? "inactive" : "failed";
    }
    default:
      return undefined;
  }
}
