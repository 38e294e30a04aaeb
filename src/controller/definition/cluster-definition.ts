import { RAFT_DEFAULTS } from "../../consensus/raft-types.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import { ActiveDefinition } from "./active-definition.ts";
import { DefinitionNews } from "./definition-gossip.ts";
import type { Listening } from "./listening.ts";
import { nextAddressSwitch } from "./moved-nodes.ts";
import { ReplicatedCib } from "./replicated-cib.ts";
import { isUserChange } from "./state-recovery.ts";

/** The replicated CIB and the definition that this node derives from it. */
export class ClusterDefinition {
  readonly store: ReplicatedCib;
  readonly active: ActiveDefinition;
  readonly news = new DefinitionNews();

  constructor({ self, incarnation, definition, stored }: NodeOptions) {
    const { nodes, quorum } = definition;
    const rules = { nodes, quorum };
    this.store = new ReplicatedCib(
      { ...RAFT_DEFAULTS, self, incarnation, rules, isUserChange },
      stored,
    );
    this.active = new ActiveDefinition(self, definition);
  }

  nextDeadline(listening: Listening): Instant | undefined {
    return earliest([this.store.nextDeadline(), nextAddressSwitch(listening, this.active)]);
  }
}
