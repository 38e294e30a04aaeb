import type { Instant, Millis } from "../../core/units.ts";
import { watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { quickness } from "../../policy/quick-resources.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Wait } from "../holds/hold-rules.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { startsUnfenced } from "../settings/quorum-policy.ts";
import { UNFENCED_INTERVALS } from "../settings/release-delay.ts";

/**
 * The wait for a lost quorum while a grace period is wanted but not in force, as after nodes have been added
 * that have not joined yet. Resources keep running as long as no other node can start them:
 *
 *     fencing by devices    the others start nothing before this node is off     2 s
 *     its own watchdog      they wait for it, and stopping needs its time too    a quarter of that, 2 s at most
 *     no fencing            they wait one and a half intervals (`release-waits`)   half an interval
 *     `requires: quorum`    they start that at once, fencing or not               not at all
 *     no fencing, addresses they start them at once (`harmlessTwice`)             not at all
 */
const FENCED_MS: Millis = 2_000;
const WATCHDOG_SHARE = 1 / 4;

export function quorumWaitMs(definition: Definition): Millis {
  const { noQuorumPolicy, fencingEnabled, harmlessTwice } = definition.choices;
  if (quickness(definition).graceMs === 0) return 0;
  if (noQuorumPolicy !== "stop" && noQuorumPolicy !== "demote") return 0;
  const { advertIntervalMs } = definition.messaging;
  if (!fencingEnabled) return harmlessTwice ? 0 : UNFENCED_INTERVALS * advertIntervalMs;
  if (startsUnfenced(definition)) return 0;
  const wait = watchdogWait(definition);
  if (wait === 0) return FENCED_MS;
  const fireMs = watchdogTimes(wait, advertIntervalMs)?.fireMs ?? 0;
  return Math.min(FENCED_MS, fireMs * WATCHDOG_SHARE);
}

/** Tracks when this node lost quorum. */
export class LostQuorum {
  readonly #node: ThisNode;
  #had = false;
  #since: Instant | undefined;

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** Every member releases its addresses at that time, not only the coordinator. */
  nextDeadline(): Instant | undefined {
    return quorumWait(this.#node, this)?.until;
  }

  viewed(now: Instant, quorate: boolean): void {
    if (quorate) this.#since = undefined;
    else if (this.#had) this.#since ??= now;
    this.#had ||= quorate;
  }

  /** The time until which the loss of quorum stops no resources. */
  waitsUntil(definition: Definition): Instant | undefined {
    return this.#since === undefined ? undefined : this.#since + quorumWaitMs(definition);
  }
}

/** The hold `QUORUM_MAY_RETURN`. */
export function quorumWait(node: ThisNode, lostQuorum: LostQuorum): Wait | undefined {
  const until = node.graceMs === 0 ? lostQuorum.waitsUntil(node.definition) : undefined;
  const nodes = node.view?.quorum.missing ?? [];
  return until !== undefined && node.now < until ? { nodes, until } : undefined;
}
