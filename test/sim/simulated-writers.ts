import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";
import { resourceIdOf } from "../../src/model/definition/instance-id.ts";
import type { MachineEvent } from "../edits/edit-site.ts";
import type { Checker } from "./checkers/checker.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import { thingOf } from "./things.ts";

/** Gives simulated agents the behavior of test/edits/writer-agent, and records their effects. */
export class SimulatedWriters implements Checker {
  readonly name = "writers";
  readonly events: MachineEvent[] = [];
  readonly #stopMs: number;
  /** The resource that last acted on each copy. */
  readonly #callers = new Map<string, string>();
  readonly #active = new Set<string>();

  constructor(stopMs: number) {
    this.#stopMs = stopMs;
  }

  onRun(host: SimulatedHost, command: AgentCommand): undefined {
    const { world } = host;
    const { action, resource } = command;
    const copy = thingOf(command) ?? "";
    const isStopping = action === "stop" && world.things().has(copy);
    const isBusy = isStopping && isInUse(host, copy, command);
    const rc = isBusy ? 1 : exitCodeOfMistake(command);
    world.faults = () => (rc === undefined ? undefined : { kind: "fail", rc, isMissing: rc === 5 });
    world.latencyMin = isStopping ? this.#stopMs : 2;
    if (action === "validate-all" || action === "meta-data") return;
    if (action !== "monitor") this.#callers.set(`${host.name} ${copy}`, resource);
    if (rc !== undefined && rc !== 7) this.#record(host, isBusy ? "busy" : "fail", copy, resource);
  }

  onOutcome(
    host: SimulatedHost,
    { action, resource, env }: AgentCommand,
    { rc }: AgentOutcome,
  ): undefined {
    const runs = ["start", "monitor"].includes(action) && (rc === 0 || rc === 8);
    if (!runs || env["OCF_RESKEY_CRM_meta_promoted_max"] === undefined) return;
    const value = "10";
    const name = `master-${resource}`;
    host.request({ method: "attribute", action: "set", scope: "transient", name, value }, () => {});
  }

  onActive(host: SimulatedHost, copy: string, isActive: boolean): undefined {
    const key = `${host.name} ${copy}`;
    if (this.#active.has(key) === isActive || !copy.includes("@")) return;
    this.#active[isActive ? "add" : "delete"](key);
    if (host.isOn) this.#record(host, isActive ? "start" : "stop", copy);
  }

  onPromoted(host: SimulatedHost, copy: string, isPromoted: boolean): undefined {
    if (host.isOn) this.#record(host, isPromoted ? "promote" : "demote", copy);
  }

  onPowerOff(host: SimulatedHost): undefined {
    this.#record(host, "off", "", "");
  }

  #record(host: SimulatedHost, kind: MachineEvent["kind"], copy: string, caller?: string): void {
    const resource = resourceIdOf(caller ?? this.#callers.get(`${host.name} ${copy}`)!);
    this.events.push({ at: host.trueTime(), node: host.name, kind, resource, copy });
  }
}

/** Whether this is the node's last copy of a mount that another service uses. */
function isInUse({ world }: SimulatedHost, copy: string, { params }: AgentCommand): boolean {
  const others = [...world.things()].filter(([key]) => key !== copy);
  const has = (name: string): boolean =>
    others.some(([, other]) => other.params[name] === params["volume"]);
  return "volume" in params && has("mount") && !has("volume");
}

function exitCodeOfMistake({ agent, action, params }: AgentCommand): number | undefined {
  if (agent.type === "vip") return undefined;
  if (agent.type !== "writer") return 5;
  if (action === "meta-data" || (params["volume"] && !params["device"])) return undefined;
  if (action === "monitor") return 7;
  return params["volume"] ? 1 : 6;
}
