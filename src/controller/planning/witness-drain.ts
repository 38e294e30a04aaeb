import { drainingWitnesses } from "../../cib/draining-witnesses.ts";
import { RECORDS } from "../../cib/records.ts";
import { possiblyActive } from "../../model/agents/possibly-active.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";
import { leftActiveOn } from "./left-active.ts";

/** Ends the draining of a new witness once nothing can be active there. */
export class WitnessDrain {
  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
  }
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  reconcile(): void {
    const node = this.#node;
    if (!isDc(node) || !this.#coordinator.settled) return;
    for (const name of drainingWitnesses(node.cib, node.definition)) {
      if (isDrained(node, this.#coordinator, name))
        node.records.write(RECORDS.draining, name, false);
    }
  }
}

function isDrained(node: ThisNode, { status }: Coordinator, name: string): boolean {
  if (status.isMember(name)) {
    const reported = status.get(name);
    return reported !== undefined && possiblyActive(reported).length === 0;
  }
  const departure = status.departure(name);
  return (
    departure === "fenced" ||
    (departure === "left" && leftActiveOn(node, status, name).length === 0)
  );
}
