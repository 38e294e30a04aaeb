import type { StopBlock } from "../model/agents/stop-block.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";

export interface BlockRecord extends StopBlock {
  readonly node: string;
  /** As the node knows it: `web` or `web:0`. */
  readonly instance: string;
  /** The keys of the configuration that failed. */
  readonly keys: readonly string[];
  /** The defined primitives that must not start: the resource itself, or those that may be its new names. */
  readonly covered: readonly string[];
  /** The agent that the resource had when it was last defined. */
  readonly agent: AgentName | undefined;
  /** The other primitives with that agent. */
  readonly unrelated: readonly string[];
}
