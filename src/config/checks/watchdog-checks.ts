import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import {
  leastWatchdogWait,
  RESTART_LIMIT_MS,
  watchdogTimes,
} from "../../model/cluster/watchdog-times.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";

const NAME = "fencing-watchdog-timeout";

/** A watchdog fires after half of the timeout. */
const RESTART_SAFE = `${(2 * RESTART_LIMIT_MS) / 1_000}s`;

/**
 * Returns `fencing-watchdog-timeout`, or 0 if it is unset. A bare number means seconds, as in
 * Pacemaker.
 */
export function watchdogWaitIn(properties: readonly AttributeSet[]): Millis {
  const text = propertyOf({ properties }, NAME);
  return parseDuration(text) ?? Number(text) * 1_000;
}

/**
 * Rejects watchdog settings under which a lost node could still run resources after the timeout.
 */
export function watchdogFindings(facts: SafetyFacts, fencingEnabled: boolean): SafetyFinding[] {
  const wait = watchdogWaitIn(facts.properties);
  if (facts.simulation || wait === 0) return [];
  const span = facts.propertySpans.get(NAME);
  const found = (severity: "error" | "warning", code: string, message: string, hint: string) => [
    { severity, code, span, message: `${NAME}: ${message}`, hint },
  ];
  if (!(wait > 0)) {
    return found(
      "error",
      "WATCHDOG_TIMEOUT",
      "is not a time",
      `write one, such as ${NAME}: ${RESTART_SAFE}`,
    );
  }
  if (!fencingEnabled) {
    const hint = "remove it, or remove fencing-enabled: false";
    return found("warning", "WATCHDOG_UNUSED", "has no effect while fencing is off", hint);
  }
  const least = leastWatchdogWait(facts.advertIntervalMs);
  if (wait < least) {
    const message = `too short to be certain that a node is down (advert-interval: ${facts.advertIntervalMs}ms)`;
    return found("error", "WATCHDOG_TIMEOUT", message, `at least ${least}ms`);
  }
  if (hasTwoVotersOnly(facts)) {
    const message = "with two nodes, both would reset themselves when they lose contact";
    const hint = "a third node with role: witness, quorum: { arbiter: ADDRESS } or a shared disk";
    return found("error", "WATCHDOG_TWO_NODES", message, hint);
  }
  // An isolated node would start the other nodes' resources before its watchdog resets it.
  if (propertyOf(facts, "no-quorum-policy") === "ignore") {
    const message =
      "resets a node that has no quorum, but no-quorum-policy: ignore lets it continue";
    const hint = "no-quorum-policy: stop, demote, freeze or suicide";
    return found("error", "WATCHDOG_IGNORES_QUORUM", message, hint);
  }
  const { fireMs } = watchdogTimes(wait, facts.advertIntervalMs)!;
  if (fireMs >= RESTART_LIMIT_MS) return [];
  const message = `a hardware watchdog resets a node that runs resources if a restart of its daemon takes more than ${spanText(fireMs)}`;
  const hint = `set at least ${RESTART_SAFE}, which allows the usual ${spanText(RESTART_LIMIT_MS)}`;
  return found("warning", "WATCHDOG_SHORT", message, hint);
}

function hasTwoVotersOnly(facts: SafetyFacts): boolean {
  const { autoTieBreaker, disk, arbiter } = facts.quorum.settings;
  if (autoTieBreaker || disk !== undefined || arbiter !== undefined) return false;
  return facts.nodes.filter((node) => (node.settings?.votes ?? 0) > 0).length === 2;
}
