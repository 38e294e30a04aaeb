import type { Membership } from "../../membership/membership.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { type Wait, waitFor } from "../holds/hold-rules.ts";
import type { WaitingNodes } from "./waiting-nodes.ts";

/**
 * The hold `SETTLING`.
 *
 * When quorum returns while a link is broken, the first view has whichever end of that link was heard first. The hub
 * may then exchange it for the other end, which may be serving (`membership/seats.ts`, rule 4). So the DC waits for
 * that decision before it fences a running node or takes over its resources. With fencing, it also gives the node
 * that is left out the time to report that it is idle.
 */
export function settlingWait(
  node: NodeFacts,
  membership: Membership,
  waiting: WaitingNodes,
): Wait | undefined {
  const { settling } = membership;
  const until = node.definition.choices.fencingEnabled ? settling?.reportsBy : settling?.endsAt;
  if (until === undefined || node.now >= until || !isDc(node)) return undefined;
  const reports = waiting.reports();
  const outside = node.definition.nodes
    .map(({ name }) => name)
    .filter((name) => !node.members().has(name) && reports.get(name)?.state !== "idle");
  return waitFor(
    outside.filter((name) => mayJoin(node, membership, name)),
    until,
  );
}

/** Whether `name` has two-way contact with this node, or another member hears it. */
function mayJoin({ now, self, view }: NodeFacts, membership: Membership, name: string): boolean {
  const hears = (listener: string, speaker: string): boolean =>
    membership.said(now, listener)?.hears.includes(speaker) ?? false;
  return hears(name, self) || (view?.peers ?? []).some((member) => hears(member.name, name));
}
