import type { FenceAgentFacts } from "../../fencing/fence-types.ts";
import { fenceLoopLimits } from "../../model/definition/fence-loop.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { watchdogTargets, withWatchdog } from "../settings/fencer-settings.ts";

/** Configures the fencer from the definition, the metadata of the fence agents and the recorded watchdogs. */
export class FenceAgents {
  readonly #node: ThisNode;
  readonly #activeDefinition: ActiveDefinition;
  #agentFacts: ReadonlyMap<string, FenceAgentFacts> = new Map();
  /** The nodes with a usable watchdog in the fencer's latest configuration. */
  #watchdogTargets = "";

  constructor(node: ThisNode, activeDefinition: ActiveDefinition) {
    this.#node = node;
    this.#activeDefinition = activeDefinition;
  }

  /** The metadata of the fence agents, as far as it has been read. */
  get agentFacts(): ReadonlyMap<string, FenceAgentFacts> {
    return this.#agentFacts;
  }

  /** Applies newly read metadata. */
  learn(facts: ReadonlyMap<string, FenceAgentFacts>): void {
    this.#agentFacts = facts;
    const agents = [...facts].filter(([, each]) => each.unfences).map(([name]) => name);
    this.#activeDefinition.setUnfencingAgents(agents);
    this.configure();
    this.#node.events.add("coordinator", { kind: "replan", reason: "the fence agents are known" });
  }

  configure(): void {
    const node = this.#node;
    this.#watchdogTargets = watchdogTargets(node).join(" ");
    const loop = fenceLoopLimits(node.definition.policy.properties);
    node.events.add("fencer", { kind: "configure", settings: withWatchdog(node, this), loop });
  }

  reconcile(): void {
    if (watchdogTargets(this.#node).join(" ") !== this.#watchdogTargets) this.configure();
  }
}
