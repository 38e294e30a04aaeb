import type { Millis } from "../../core/units.ts";
import { levelsFor, timeNeeded } from "../../fencing/device-use.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { type KnownFenceAgents, watchdogWait, withAgentFacts } from "./fencer-settings.ts";
import { fencingTimeout } from "./fencing-priority.ts";

/** Allows for head starts, for a change of the DC and for committing the result. */
const MARGIN_MS: Millis = 600_000;

/**
 * How long transitions and commands wait for the result of a fencing. The fencer has its own
 * timeouts, so this only keeps a bug from hanging them, and must exceed the total of all levels.
 */
export function fencingLimit(node: NodeFacts, agents: KnownFenceAgents): Millis {
  const { definition } = node;
  const settings = withAgentFacts(node, agents);
  const totals = settings.nodes.map((name) =>
    levelsFor(settings, name)
      .flat()
      .map(({ device }) => Math.max(timeNeeded(device, "off"), timeNeeded(device, "on")))
      .reduce((total, each) => total + each, 0),
  );
  const shared = fencingTimeout(definition) + 2 * watchdogWait(definition);
  return Math.ceil(Math.max(0, ...totals) + shared + MARGIN_MS);
}
