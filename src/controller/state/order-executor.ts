import { type Note, note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import type { ActiveAddress } from "../../lrm/active-resources.ts";
import type { LocalInput, LocalOutput } from "../../lrm/local-events.ts";
import { changesState } from "../../lrm/local-instance.ts";
import type { LocalManager } from "../../lrm/local-manager.ts";
import type { AgentCommand, LocalStatus, OperationRequest } from "../../model/agents/operation.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { FEATURES } from "../../model/cluster/feature.ts";
import type { MemberInput } from "../contracts/machine-inputs.ts";
import type { Coordination, NodeMessage, NodeOrder } from "../contracts/node-message.ts";
import { statusDelta } from "../contracts/status-delta.ts";
import { keptNote } from "../contracts/surplus-copies.ts";

export type MemberOutput =
  | { readonly kind: "tell"; readonly node: string; readonly message: NodeMessage }
  | { readonly kind: "run"; readonly command: AgentCommand }
  | { readonly kind: "kill"; readonly runId: number }
  | Extract<LocalOutput, { kind: "guard" | "remember" }>
  /** The coordinator allows this node to leave. */
  | { readonly kind: "released" }
  | Extract<NodeOrder, { kind: "cut-off" | "announce" }>
  | { readonly kind: "all-stopped"; readonly failed: readonly string[] }
  | Note;

/**
 * Reports this node's status to the coordinator and executes its orders, refusing those from an
 * earlier term. It serves one coordinator at a time: the last that collected the status in the
 * highest term seen.
 */
export class OrderExecutor {
  readonly #lrm: LocalManager;
  #serves: { readonly node: string; readonly by: Coordination } | undefined;
  #reported: LocalStatus | undefined;
  #term = 0;
  #lastChangeAt: Instant | undefined;

  constructor(lrm: LocalManager) {
    this.#lrm = lrm;
  }

  /** The highest term of any coordinator that this node has served. */
  get term(): number {
    return this.#term;
  }

  get coordinator(): string | undefined {
    return this.#serves?.node;
  }

  /** A DC, not an acting coordinator, has collected the status of this node. */
  get servesDc(): boolean {
    return this.#serves?.by.acting === false;
  }

  activeResources(): readonly string[] {
    return this.#lrm.activeResources();
  }

  /** When a resource was last started, stopped, promoted or demoted here. */
  get lastChangeAt(): Instant | undefined {
    return this.#lastChangeAt;
  }

  /** The resources that keep running when this node leaves. */
  leftActive(): LeftActive[] {
    return this.#lrm.leftActive();
  }

  activeAddresses(): readonly ActiveAddress[] {
    return this.#lrm.activeAddresses();
  }

  status(): LocalStatus {
    return this.#lrm.status();
  }

  /** Transient attributes of this node. */
  attributes(): Readonly<Record<string, string>> {
    return this.#lrm.status().attributes;
  }

  /** The number of running and queued operations. */
  load(): number {
    return this.#lrm.load();
  }

  nextDeadline(): Instant | undefined {
    return this.#lrm.nextDeadline();
  }

  lrm(now: Instant, input: LocalInput): MemberOutput[] {
    const outputs = this.#lrm.step(now, input);
    if (outputs.some(isChange)) this.#lastChangeAt = now;
    return outputs.flatMap((output) => this.#fromLrm(output));
  }

  step(now: Instant, input: MemberInput): MemberOutput[] {
    switch (input.kind) {
      case "collect":
        return this.collect(now, input.from, input.by, input.held);
      case "show":
        return this.show(input.from, input.by);
      case "order":
        return this.order(now, input.from, input.by, input.order);
      case "node-lost":
        // Nothing is reported until another coordinator asks.
        if (this.#serves?.node === input.node) this.#serves = undefined;
        return [];
    }
  }

  /** `held` lists the keys of orders that this node has accepted but not begun. */
  collect(
    now: Instant,
    from: string,
    by: Coordination,
    held: readonly string[] = [],
  ): MemberOutput[] {
    if (by.term < this.#term) return [this.#stale(from, by)];
    this.#term = by.term;
    this.#serves = { node: from, by };
    const outputs = this.lrm(now, { kind: "term", term: by.term });
    const status = this.#lrm.status();
    this.#reported = status;
    const inFlight = [...status.inFlight, ...held];
    const told = { checksVersion: 0, ...status, inFlight, features: FEATURES };
    return [...outputs, { kind: "tell", node: from, message: { t: "status", by, status: told } }];
  }

  /**
   * Reports the status to a coordinator that this node does not obey, for example one without
   * quorum, which needs it to release its own resources.
   */
  show(from: string, by: Coordination): MemberOutput[] {
    if (this.#serves?.node === from && this.#serves.by.acting) this.#serves = undefined;
    const status = this.#lrm.status();
    return [{ kind: "tell", node: from, message: { t: "status", by, status } }];
  }

  order(now: Instant, from: string, by: Coordination, order: NodeOrder): MemberOutput[] {
    const serves = this.#serves;
    // A DC that has lost its quorum must collect the status again: this node may still have quorum.
    const isDeposed = by.acting && serves?.by.acting === false;
    if (serves === undefined || serves.node !== from || by.term < this.#term || isDeposed) {
      return [this.#stale(from, by), ...this.#refuse(from, by, order)];
    }
    switch (order.kind) {
      case "execute":
        return this.lrm(now, { kind: "execute", request: withUrgency(order.request, by) });
      case "cancel-recurring": {
        const { resource, operation, intervalMs } = order;
        const outputs = this.lrm(now, { kind: "cancel", resource, operation, intervalMs });
        return [...outputs, this.#done(from, by, order.key)];
      }
      case "forget": {
        const outputs = this.lrm(now, { kind: "forget", resource: order.resource });
        return [...outputs, this.#done(from, by, order.key)];
      }
      case "clear-failcount": {
        const { resource, operation, intervalMs } = order;
        return this.lrm(now, {
          kind: "clear-failcount",
          resource,
          ...(operation === undefined ? {} : { operation }),
          ...(intervalMs === undefined ? {} : { intervalMs }),
        });
      }
      case "shutdown":
        return [{ kind: "released" }];
      case "announce":
        return [order, ...(order.kept ?? []).map(keptNote)];
      case "cut-off":
        return [order];
      case "fail":
      case "unblock":
        return this.lrm(now, order);
      case "set-attribute":
        return this.lrm(now, {
          kind: "set-attribute",
          name: order.name,
          value: order.value ?? undefined,
        });
      default:
        return [unknownOrder(from, order)];
    }
  }

  #done(node: string, by: Coordination, key: string): MemberOutput {
    return { kind: "tell", node, message: { t: "done", by, key, ok: true } };
  }

  /** Refuses an order explicitly, so that the sender does not wait for a timeout. */
  #refuse(node: string, by: Coordination, order: NodeOrder): MemberOutput[] {
    const key =
      order.kind === "execute" ? order.request.key : "key" in order ? order.key : undefined;
    if (key === undefined) return [];
    const detail = `this node follows ${this.#serves?.node ?? "no DC"}, in term ${this.#term}`;
    return [{ kind: "tell", node, message: { t: "done", by, key, ok: false, detail } }];
  }

  #stale(from: string, by: Coordination): Note {
    return note("debug", "order-refused", `ignored an order from ${from} in term ${by.term}`, {
      from,
      term: by.term,
      serves: this.#serves?.node,
      current: this.#term,
    });
  }

  #fromLrm(output: LocalOutput): MemberOutput[] {
    const serves = this.#serves;
    switch (output.kind) {
      case "result":
        return serves === undefined
          ? []
          : [
              {
                kind: "tell",
                node: serves.node,
                message: { t: "result", by: serves.by, result: output.result },
              },
            ];
      case "status-changed":
        return this.#report(output.status);
      default:
        return [output];
    }
  }

  /** Tells the coordinator what changed since the last report. */
  #report(status: LocalStatus): MemberOutput[] {
    const serves = this.#serves;
    const reported = this.#reported;
    if (serves === undefined || reported === undefined) return [];
    this.#reported = status;
    const delta = statusDelta(reported, status);
    return [{ kind: "tell", node: serves.node, message: { t: "delta", by: serves.by, delta } }];
  }
}

/** Without quorum, other nodes may be about to take over, so the agent should not wait for clients. */
function withUrgency(request: OperationRequest, by: Coordination): OperationRequest {
  if (!by.acting || !["stop", "demote", "notify"].includes(request.operation)) return request;
  return { ...request, meta: { ...request.meta, ["CRM_meta_emergency"]: "true" } };
}

function isChange(output: LocalOutput): boolean {
  return output.kind === "result" && changesState(output.result.record);
}

/** A coordinator of a later release should have checked this node's features first. */
function unknownOrder(from: string, order: { readonly kind: string }): Note {
  const message = `${from} orders "${order.kind}", which this release does not know: nothing is done`;
  return note("warn", "order-unknown", message, { from });
}
