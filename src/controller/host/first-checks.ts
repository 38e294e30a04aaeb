import type { Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ThisNode } from "../contracts/this-node.ts";

interface CheckRunner {
  withoutResult(): readonly { readonly timeoutMs: Millis }[];
}

export function hasChecks({ checks, services = [] }: Definition): boolean {
  return checks.length + services.length > 0;
}

/** Reports whether the checks of this node and of its servers have had a result under the committed definition. */
export class FirstChecks {
  readonly #node: ThisNode;
  readonly #runners: readonly CheckRunner[];
  #version = 0;
  #isWaiting = false;

  constructor(node: ThisNode, runners: readonly CheckRunner[]) {
    this.#node = node;
    this.#runners = runners;
  }

  reconcile(): void {
    const { cib, definition, events } = this.#node;
    const version = cib.definition?.version ?? 0;
    const isNew = version !== this.#version && hasChecks(definition);
    if (!isNew && !this.#isWaiting) return;
    const open = this.#runners.flatMap((each) => each.withoutResult());
    if (!isNew && open.length > 0) return;
    this.#version = version;
    this.#isWaiting = open.length > 0;
    const longest = open.reduce((ms, { timeoutMs }) => Math.max(ms, timeoutMs), 0);
    events.add("lrm", {
      kind: "first-checks",
      version,
      timeoutMs: this.#isWaiting ? longest : undefined,
    });
  }
}
