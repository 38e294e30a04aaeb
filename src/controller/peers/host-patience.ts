import type { Definition } from "../../model/definition.ts";
import type { MessagingConfig } from "../../model/peer.ts";
import { isPlainMajority } from "../standing/standing-order.ts";
import { startsUnfenced } from "./lost-quorum.ts";
import { arbitrationSettings } from "./tie-breaker-input.ts";

/**
 * For which silent daemons a node may wait while their hosts answer (`messaging/host-knocks.ts`). A node that waits
 * notices later that it is cut off. That does harm only where the others count on its letting go in time
 * (`release-time.ts`); there it waits only for a single node, and only if the rest has quorum without any one.
 */
export function hostPatience(definition: Definition): Pick<MessagingConfig, "waitsForHosts"> {
  if (!countsOnLettingGo(definition)) return { waitsForHosts: "all" };
  return outlastsAnyNode(definition) ? { waitsForHosts: "one" } : {};
}

function countsOnLettingGo(definition: Definition): boolean {
  const { fencingEnabled, harmlessTwice, noQuorumPolicy } = definition.choices;
  if (harmlessTwice || noQuorumPolicy === "freeze") return false;
  if (noQuorumPolicy === "ignore" && arbitrationSettings(definition).means === undefined)
    return false;
  return !fencingEnabled || startsUnfenced(definition);
}

function outlastsAnyNode(definition: Definition): boolean {
  const names = definition.nodes.map(({ name }) => name);
  const without = (lost: string) => names.filter((name) => name !== lost);
  return names.every((lost) => isPlainMajority({ definition }, without(lost)));
}
