import type { Instant } from "../../core/units.ts";
import type { DeviceCommand } from "../../fencing/fence-types.ts";
import type { ThisNode } from "../contracts/this-node.ts";

const LONG_AGO: Instant = -Number.MAX_SAFE_INTEGER;

/** One node's known access to one device for one target. */
interface Access {
  /** The result of the last query. `slow`: it was cancelled after a long time without an answer. */
  query: keyof typeof QUERY_RANK;
  queryFailedAt: Instant;
  /** A device may answer a node's queries and still refuse its orders. */
  orderFailedAt: Instant;
  orderedAt: Instant;
}

const QUERY_RANK = { answered: 0, unknown: 1, slow: 2, failed: 3 } as const;

type Subject = Pick<DeviceCommand, "device" | "target">;

/** Whether a call switches anything. */
export function isOrder({ action }: DeviceCommand): boolean {
  return action === "off" || action === "on" || action === "reboot";
}

/**
 * The nodes that can call a target's devices for this one, which comes first. The target does so only if it is
 * alone: it cannot verify its own fencing, and a host often cannot reach its own BMC.
 */
export function callersFor(node: ThisNode, target: string): string[] {
  const members =
    node.by === undefined || node.isStateDisputed ? [] : [...node.members().keys()].sort();
  const peers = members.filter((name) => name !== node.self && name !== target);
  return target === node.self && peers.length > 0 ? peers : [node.self, ...peers];
}

/** Remembers which nodes reach which devices, from checks and fencings. */
export class DeviceCallers {
  readonly #access = new Map<string, Access>();

  /** The most promising caller first. Of those that have failed, the one that did so longest ago. */
  ranked(node: ThisNode, subject: Subject): string[] {
    return callersFor(node, subject.target).sort((x, y) => {
      const [a, b] = [this.#of(subject, x), this.#of(subject, y)];
      return (
        a.queryFailedAt - b.queryFailedAt ||
        a.orderFailedAt - b.orderFailedAt ||
        QUERY_RANK[a.query] - QUERY_RANK[b.query]
      );
    });
  }

  record(
    now: Instant,
    command: DeviceCommand,
    caller: string,
    result: "answered" | "slow" | "failed",
  ): void {
    const access = this.#of(command, caller);
    if (isOrder(command)) {
      access.orderedAt = now;
      access.orderFailedAt = result === "answered" ? LONG_AGO : now;
      if (result !== "answered") return;
    }
    // The second slow query in a row counts as a failure.
    const hasFailed =
      result === "failed" || (result === "slow" && QUERY_RANK[access.query] >= QUERY_RANK.slow);
    access.query = hasFailed ? "failed" : result;
    access.queryFailedAt = hasFailed ? now : LONG_AGO;
  }

  /** Whether the caller's last call of that kind failed after `since`. */
  hasFailed(command: DeviceCommand, caller: string, since: Instant): boolean {
    const { orderFailedAt, queryFailedAt } = this.#of(command, caller);
    return (isOrder(command) ? orderFailedAt : queryFailedAt) >= since;
  }

  /** Whether a device has failed for one node since that time, and another node has not tried it. */
  hasUntried(node: ThisNode, target: string, since: Instant): boolean {
    return node.definition.fencing.devices.some(({ name: device }) => {
      const all = callersFor(node, target).map((caller) => this.#of({ device, target }, caller));
      return (
        all.some(
          (each) =>
            each.query === "slow" || Math.max(each.orderFailedAt, each.queryFailedAt) >= since,
        ) && all.some((each) => Math.max(each.orderedAt, each.queryFailedAt) < since)
      );
    });
  }

  #of({ device, target }: Subject, caller: string): Access {
    const key = `${device} ${target} ${caller}`;
    const access = this.#access.get(key) ?? {
      query: "unknown",
      queryFailedAt: LONG_AGO,
      orderFailedAt: LONG_AGO,
      orderedAt: LONG_AGO,
    };
    this.#access.set(key, access);
    return access;
  }
}

/** Says which callers failed and why, with each distinct reason once. */
export function failuresText(
  failures: readonly { readonly caller: string; readonly detail: string }[],
): string {
  const reasons = [...new Set(failures.map(({ detail }) => detail))];
  const callersOf = (reason: string): string[] =>
    failures.flatMap(({ caller, detail }) => (detail === reason ? caller : []));
  return reasons.map((reason) => `${reason} (from ${callersOf(reason).join(", ")})`).join("; ");
}
