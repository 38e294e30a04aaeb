import { statSync } from "node:fs";
import type { Millis } from "../../core/units.ts";
import { isActiveCode, OCF } from "../../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import { type AgentPaths, lookUpAgent } from "./agent-lookup.ts";

/** Each poll costs one stat call per failed resource. Without failures there is no polling. */
const LOOK_MS: Millis = 2_000;

interface Watched {
  readonly command: AgentCommand;
  readonly stamp: string;
}

/** Reports when the agent of a resource that failed on this node is installed or changed. */
export class AgentFileWatch {
  readonly #paths: AgentPaths;
  readonly #onChange: () => void;
  readonly #failed = new Map<string, Watched>();
  #timer: NodeJS.Timeout | undefined;

  constructor(paths: AgentPaths, onChange: () => void) {
    this.#paths = paths;
    this.#onChange = onChange;
  }

  /** Records the outcome of a run. */
  ended(command: AgentCommand, { rc }: AgentOutcome): void {
    const { resource, action } = command;
    const isFine = rc === OCF.notRunning || (rc !== undefined && isActiveCode(rc));
    if (!isFine) this.#failed.set(resource, { command, stamp: this.#stamp(command) });
    else if (action === "start") this.#failed.delete(resource);
    this.#arm();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #arm(): void {
    if (this.#failed.size > 0) {
      this.#timer ??= setInterval(() => this.#look(), LOOK_MS).unref();
      return;
    }
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #look(): void {
    const changed = [...this.#failed].filter(([, { command, stamp }]) => {
      return this.#stamp(command) !== stamp;
    });
    for (const [resource] of changed) this.#failed.delete(resource);
    if (changed.length > 0) this.#onChange();
    this.#arm();
  }

  #stamp({ agent, action, params }: AgentCommand): string {
    const found = lookUpAgent(agent, action, params, this.#paths);
    if (!found.found) return "";
    const stat = statSync(found.file, { throwIfNoEntry: false });
    return `${found.file} ${stat?.mtimeMs} ${stat?.mode} ${stat?.size}`;
  }
}
