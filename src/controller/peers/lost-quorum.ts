import type { Instant, Millis } from "../../core/units.ts";
import { watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { isActing, type NodeFacts } from "../contracts/node-facts.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { startsUnfenced } from "../settings/quorum-policy.ts";
import { UNFENCED_INTERVALS } from "../settings/release-delay.ts";

/**
 * The waits of release 0.2 for a lost quorum. They apply only while a grace period is wanted but not in
 * force, as during an upgrade. Resources keep running as long as no other node can start them:
 *
 *     fencing by devices    the others start nothing before this node is off     2 s
 *     its own watchdog      they wait for it, and stopping needs its time too    a quarter of that, 2 s at most
 *     no fencing            they wait one and a half intervals (`release-time`)   half an interval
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
  #had = false;
  #since: Instant | undefined;

  viewed(now: Instant, quorate: boolean): void {
    if (quorate) this.#since = undefined;
    else if (this.#had) this.#since ??= now;
    this.#had ||= quorate;
  }

  nextDeadline(now: Instant, definition: Definition): Instant | undefined {
    const until = this.waitsUntil(definition);
    return until !== undefined && until > now ? until : undefined;
  }

  /** The time until which the loss of quorum stops no resources. */
  waitsUntil(definition: Definition): Instant | undefined {
    return this.#since === undefined ? undefined : this.#since + quorumWaitMs(definition);
  }
}

/** Whether quorum was lost so recently that it may return before resources must stop. */
export function maySoonBeQuorate(node: NodeFacts, lostQuorum: LostQuorum): boolean {
  return isActing(node) && node.now < (lostQuorum.waitsUntil(node.definition) ?? node.now);
}
