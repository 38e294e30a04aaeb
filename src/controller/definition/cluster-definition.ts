import { markOutdated } from "../../cib/agent-records.ts";
import { RAFT_DEFAULTS, type TakeoverPorts } from "../../consensus/raft-types.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import { votingRules } from "../settings/voting-rules.ts";
import { ActiveDefinition } from "./active-definition.ts";
import { DefinitionNews } from "./definition-gossip.ts";
import { ReplicatedCib } from "./replicated-cib.ts";
import { isUserChange } from "./state-recovery.ts";
import { withEntries } from "./yielded-state.ts";

/** The replicated CIB and the definition that this node derives from it. */
export class ClusterDefinition {
  readonly store: ReplicatedCib;
  readonly active: ActiveDefinition;
  readonly news = new DefinitionNews();

  constructor(
    { self, incarnation, definition, stored, hasBooted = false, offline = {} }: NodeOptions,
    ports: Omit<TakeoverPorts, "whenOutdated">,
  ) {
    const rules = votingRules(definition);
    const takeovers: TakeoverPorts = {
      ...ports,
      whenOutdated: (id, entries) => markOutdated(withEntries(this.store.cib, entries), id),
    };
    this.store = new ReplicatedCib(
      { ...RAFT_DEFAULTS, self, incarnation, rules, isUserChange, hasBooted, takeovers },
      stored,
    );
    this.active = new ActiveDefinition(self, definition, offline);
  }
}
