import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { leftActiveOn } from "../planning/left-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** Who is lost again sooner than that was hardly back. */
const SHORT_MS: Millis = 5_000;

/** What a start or stop sets off, such as a notify script that reloads a firewall, has cut the nodes off by then. */
const EFFECT_MS: Millis = 150;

/** The first wait; each one in a row is twice as long. */
const FIRST_WAIT_MS: Millis = 3_000;
const WAIT_MAX_MS: Millis = 12_000;

/**
 * Nodes that meet and lose each other again at once.
 *
 * A takeover may itself cut nodes off for a moment: a firewall that loads its rules anew whenever an
 * address moves, a switch that learns it. Then each takeover would lead to the next one, for ever. So who
 * loses a node again that had only just returned, and last heard of it right after a start or stop of its own,
 * takes nothing over for a while, which is longer each time. A cable that is pulled twice costs no such wait.
 * A daemon that has restarted was lost with good reason, and with fencing a lost node is off in any case.
 */
export class ShortReunions {
  readonly #peers = new Map<string, Reunion>();

  /**
   * Returns who was lost again, and for how long nothing is taken over for that. `lastChangeAt`: when a resource was
   * last started or stopped here.
   */
  viewed(
    now: Instant,
    { joined, lost, peers }: View,
    lastChangeAt: Instant | undefined,
  ): readonly Relapse[] {
    const causedUntil = (lastChangeAt ?? Number.NEGATIVE_INFINITY) + EFFECT_MS;
    for (const { name, incarnation } of peers) {
      const known = this.#peers.get(name);
      if (known === undefined || !joined.includes(name)) continue;
      if (known.incarnation === incarnation) this.#peers.set(name, { ...known, returnedAt: now });
      else this.#peers.delete(name);
    }
    return lost.flatMap(({ node, incarnation, reason, lastHeard }) => {
      const known = this.#peers.get(node);
      this.#peers.delete(node);
      if (reason !== "silent" && reason !== "cut") return [];
      const isShort =
        known?.returnedAt !== undefined &&
        now < known.returnedAt + SHORT_MS &&
        lastHeard < causedUntil;
      const times = isShort ? known.times + 1 : 0;
      const waitMs = times === 0 ? 0 : Math.min(FIRST_WAIT_MS * 2 ** (times - 1), WAIT_MAX_MS);
      this.#peers.set(node, { incarnation, times, until: now + waitMs, returnedAt: undefined });
      return waitMs === 0 ? [] : [{ node, waitMs }];
    });
  }

  /** There is nothing to take over from it. */
  forgive(node: string): void {
    this.#peers.delete(node);
  }

  /** Until when nothing is taken over; undefined: it may be now. */
  nextDeadline(now: Instant): Instant | undefined {
    let last: Instant | undefined;
    for (const { until, returnedAt } of this.#peers.values()) {
      if (returnedAt === undefined && until > (last ?? now)) last = until;
    }
    return last;
  }
}

interface Reunion {
  readonly incarnation: number;
  /** Short reunions in a row. */
  readonly times: number;
  readonly until: Instant;
  /** Undefined while it is lost. */
  readonly returnedAt: Instant | undefined;
}

interface Relapse {
  readonly node: string;
  readonly waitMs: Millis;
}

/** The view has changed. */
export function noteReunions(
  node: ThisNode,
  reunions: ShortReunions,
  status: CollectedStatus,
  lastChangeAt: Instant | undefined,
  view: View,
): void {
  for (const { node: name, waitMs } of reunions.viewed(node.now, view, lastChangeAt)) {
    if (isQuorate(node) && leftActiveOn(node, status, name).length === 0) reunions.forgive(name);
    else if (takesOver(node)) logWait(node, name, waitMs);
  }
}

function logWait({ out }: ThisNode, name: string, waitMs: Millis): void {
  const message = `${name} is lost again right after it had returned: nothing is taken over for ${waitMs / 1000} s`;
  const hint =
    "find out what disconnects the nodes, for example a firewall that is reloaded at each takeover";
  out.push(note("warn", "lost-again", message, { node: name, waitMs, hint }));
}

export function awaitsReunion(node: NodeFacts, reunions: ShortReunions): boolean {
  return takesOver(node) && reunions.nextDeadline(node.now) !== undefined;
}

/** What must stop without quorum is not kept up by this, and fencing has its own limits. */
function takesOver(node: NodeFacts): boolean {
  const { fencingEnabled, noQuorumPolicy } = node.definition.choices;
  return !fencingEnabled && (isQuorate(node) || noQuorumPolicy === "ignore");
}
