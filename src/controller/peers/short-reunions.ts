import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type Wait, waitFor } from "../holds/hold-rules.ts";
import { leftActiveOn } from "../planning/left-active.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** A reunion is short if the node is lost again within this time. */
const SHORT_MS: Millis = 5_000;

/**
 * The time within which a side effect of a start or stop, such as a firewall reload, disconnects
 * nodes.
 */
const EFFECT_MS: Millis = 150;

/** The first wait. It doubles with each consecutive short reunion. */
const FIRST_WAIT_MS: Millis = 3_000;
const WAIT_MAX_MS: Millis = 12_000;

/**
 * Dampens takeovers that themselves disconnect the nodes, for example through a firewall that
 * reloads or a switch that relearns whenever an address moves. Each takeover would cause the next.
 *
 * If a peer is lost again soon after its return, and was last heard right after a local start or
 * stop, this node delays the takeover, for longer each time. There is no delay for a cable that is
 * pulled twice, for a restarted daemon, or with fencing.
 */
export class ShortReunions {
  readonly #clock: { readonly now: Instant };
  readonly #peers = new Map<string, Reunion>();

  constructor(clock: { readonly now: Instant }) {
    this.#clock = clock;
  }

  /**
   * Returns the nodes that were lost again, with the delay for each. `lastChangeAt` is the time of
   * the last local start or stop.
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

  /** Cancels the wait for a node that has no resources to take over. */
  forgive(node: string): void {
    this.#peers.delete(node);
  }

  awaited(now: Instant): string[] {
    return [...this.#peers].flatMap(([name, { until, returnedAt }]) =>
      returnedAt === undefined && until > now ? name : [],
    );
  }

  /** The end of the longest running wait, if any. */
  nextDeadline(): Instant | undefined {
    const { now } = this.#clock;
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

/** The hold `LOST_AGAIN`. */
export function reunionWait(node: NodeFacts, reunions: ShortReunions): Wait | undefined {
  const until = takesOver(node) ? reunions.nextDeadline() : undefined;
  return until === undefined ? undefined : waitFor(reunions.awaited(node.now), until);
}

/** The wait must not delay stops after a loss of quorum, and fencing has its own loop limit. */
function takesOver(node: NodeFacts): boolean {
  const { fencingEnabled, noQuorumPolicy } = node.definition.choices;
  return !fencingEnabled && (isQuorate(node) || noQuorumPolicy === "ignore");
}
