import { quickness } from "../../policy/quick-resources.ts";
import { listeningMs } from "../definition/listening.ts";
import { listenMs } from "../fencing/stale-copies.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { GraceParts } from "./grace-parts.ts";

import { isCutOff } from "./grace-parts.ts";

/** Tells the guardian which resources to leave running, and for how long, if the daemon stops or dies now. */
export class GuardianHold {
  readonly #parts: GraceParts;
  /** The values that the guardian last got, by subject. */
  readonly #passedOn = new Map<string, unknown>();

  constructor(parts: GraceParts) {
    this.#parts = parts;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node, grace } = parts;
    const graceMs = grace.agreement.ownGraceMs(node);
    const { definition } = node;
    // Without a renewed grace, a part of it may be used up already.
    const ownMs = grace.own.since === undefined ? graceMs : 0;
    const { fencingEnabled, isObserving } = definition.choices;
    const staleMs = parts.fencing.stale.guardianHoldMs(definition);
    const whileStoppedMs = Math.max(ownMs, staleMs);
    const isNewState = this.#hasChanged(
      "guardian",
      `${staleMs} ${whileStoppedMs} ${isCutOff(parts)}`,
      "0 0 false",
    );
    const isNewDefinition = this.#hasChanged("definition", definition);
    const { leftActive, coordinator, executor } = parts.planning;
    leftActive.record(node, coordinator);
    // A daemon replays older records when it starts.
    const isNewRecord = parts.definition.store.isCurrent && leftActive.follow(node);
    // Another manager's resources are kept even before there is a DC to record them.
    const observed = isObserving && executor.activeResources();
    const isNewList = this.#hasChanged("observed", observed?.join() ?? "", "") || isNewRecord;
    if (!isNewState && !isNewList && !(isNewDefinition && (graceMs > 0 || fencingEnabled))) return;
    // A new daemon listens before it stops anything. A watchdog keeps its own deadline.
    const spareMs = whileStoppedMs - listeningMs(definition.messaging.advertIntervalMs);
    const afterCrashMs = Math.max(staleMs, watchdogWait(definition) > 0 ? 0 : spareMs);
    const resources = [...quickness(definition).waiting.keys()];
    node.out.push({
      kind: "guard-hold",
      hold: {
        resources,
        afterCrashMs,
        whileStoppedMs,
        ...(fencingEnabled && { afterPauseMs: listenMs(definition) }),
        isCutOff: staleMs === 0 && isCutOff(parts),
        kept: observed ?? leftActive.list,
      },
    });
  }

  /** Notes a value, and returns whether it differs from the last one of that subject. */
  #hasChanged<Value>(subject: string, value: Value, initial?: Value): boolean {
    const before = this.#passedOn.get(subject) ?? initial;
    this.#passedOn.set(subject, value);
    return before !== value;
  }
}
