import type { VotingRules } from "../../consensus/voters.ts";
import { switchesPower } from "../../fencing/device-use.ts";
import type { Definition, FencingSettings } from "../../model/definition/definition.ts";

export function hasRegister({ quorum }: Definition): boolean {
  return quorum.arbiter !== undefined || quorum.disk !== undefined;
}

/** Whether the definition lets both sides of a split run the resources. */
export function acceptsTwoOwners(definition: Definition): boolean {
  const { noQuorumPolicy, fencingEnabled } = definition.choices;
  return noQuorumPolicy === "ignore" && !fencingEnabled && !hasRegister(definition);
}

export function votingRules(definition: Definition): VotingRules {
  const { nodes, quorum, choices, fencing } = definition;
  if (acceptsTwoOwners(definition)) return { nodes, quorum, afterBoot: "continue" };
  const fences = choices.fencesAfterBoot === true && fencing.devices.length > 0;
  return { nodes, quorum, afterBoot: fences ? "fence" : "wait" };
}

/** Whether the others can continue without a node whose daemon keeps running and does not notice. */
export function mayExcludeRunningNode(
  definition: Definition,
  { devices }: FencingSettings,
): boolean {
  return hasRegister(definition) || !devices.every(switchesPower);
}
