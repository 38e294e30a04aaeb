import { reportOf } from "../../cib/record-access.ts";
import type { Sighting } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Peers } from "../peers/peers.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** A node that is heard for longer than this is not simply joining. */
const JOIN_MS: Millis = 1_000;
/** A probing node that falls silent may be restarting its daemon. */
const RESTART_MS: Millis = 10_000;
/** Operations have their own timeouts. This one covers a node that cannot plan at all. */
const PROBING_MAX_MS: Millis = 600_000;

interface Heard {
  readonly sighting: Sighting;
  /** When this incarnation was first heard outside the view. */
  readonly since: Instant;
  readonly silentSince: Instant | undefined;
  readonly isRelayed: boolean;
}

/**
 * Relays the reports of nodes outside the view, which the DC may not hear. A report stays in this node's status
 * after its sender has fallen silent, so that a later DC gets it too. Probing that does not end counts as `active`.
 */
export class Sightings {
  readonly #heard = new Map<string, Heard>();
  #dueAt: Instant | undefined;

  nextDeadline(): Instant | undefined {
    return this.#dueAt;
  }

  reconcile(node: ThisNode, peers: Peers, status: CollectedStatus, isUsed: boolean): void {
    const { now } = node;
    const outside = node.definition.nodes.filter(({ name }) => isUsed && !node.members().has(name));
    if (outside.length === 0 && this.#heard.size === 0) return;
    const before = new Map(this.#heard);
    this.#heard.clear();
    for (const { name } of outside) {
      const heard = follow(node, peers, status, name, before.get(name));
      if (heard !== undefined) this.#heard.set(name, heard);
    }
    const all = [...this.#heard.values()];
    const deadlines = all.map((each) => (each.isRelayed ? givesUpAt(each) : each.since + JOIN_MS));
    this.#dueAt = earliest(deadlines.filter((at) => at !== undefined && at > now));
    const relayed = all.flatMap((heard): Sighting | [] => {
      if (!heard.isRelayed) return [];
      const isOver = now >= (givesUpAt(heard) ?? Number.POSITIVE_INFINITY);
      return isOver ? { ...heard.sighting, state: "active" } : heard.sighting;
    });
    node.records.publish(RECORDS.sightings, relayed);
  }
}

/** Brings the knowledge about one node up to date. */
function follow(
  node: ThisNode,
  { membership, lastContacts, restarts }: Peers,
  status: CollectedStatus,
  name: string,
  known: Heard | undefined,
): Heard | undefined {
  const { now } = node;
  const said = membership.said(now, name);
  const report = said?.advert.report;
  if (said === undefined) {
    const hasLeft = lastContacts.down(name)?.reason === "left" && known?.sighting.state !== "idle";
    if (!known?.isRelayed || hasLeft) return undefined;
    return { ...known, silentSince: known.silentSince ?? now };
  }
  if (report === undefined) return undefined;
  const { incarnation } = said;
  const since = known?.sighting.incarnation === incarnation ? known.since : now;
  // A lost node is about to be fenced, so the DC must know at once.
  const isUrgent = status.departure(name) === "lost" && !restarts.awaited.has(name);
  const isDue = isUrgent || report.state === "idle" || now >= since + JOIN_MS;
  const isRelayed = known?.isRelayed === true || (isDue && isQuorate(node));
  return { sighting: { name, incarnation, ...report }, since, silentSince: undefined, isRelayed };
}

function givesUpAt({ sighting, since, silentSince }: Heard): Instant | undefined {
  if (sighting.state !== "probing") return undefined;
  return earliest([since + PROBING_MAX_MS, silentSince && silentSince + RESTART_MS]);
}

/** The sightings that the members have relayed to this coordinator. */
export function relayedSightings(status: CollectedStatus): Sighting[] {
  return status
    .memberNames()
    .flatMap((member) => reportOf(status.get(member)?.attributes, RECORDS.sightings) ?? []);
}
