import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { DeviceOutcome } from "../../fencing/fence-types.ts";
import type { DeviceMessage } from "../contracts/device-message.ts";
import { coordinatorOf, isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { isOrder } from "./device-callers.ts";

/** The time in which this node must come to follow the sender, and get its `go`. */
const BEGIN_MS: Millis = 2_000;

interface Call {
  readonly from: string;
  readonly incarnation: number | undefined;
  readonly message: Extract<DeviceMessage, { step: "call" }>;
  readonly beginBy: Instant;
  phase: "received" | "ready" | "approved" | "running";
}

/**
 * Calls fence devices for the coordinator. A call runs only while this node follows its sender in that term.
 * An order may have waited in the network, or while this machine was paused, and its target may be serving again.
 * It therefore begins only after a fresh round trip to the sender.
 */
export class DelegatedCalls {
  readonly #node: ThisNode;
  /** By local run id. */
  readonly #calls = new Map<number, Call>();
  readonly #nextRunId: () => number;

  constructor(node: ThisNode, nextRunId: () => number) {
    this.#node = node;
    this.#nextRunId = nextRunId;
  }

  nextDeadline(): Instant | undefined {
    return earliest(
      [...this.#calls.values()].map(({ phase, beginBy }) =>
        phase === "running" ? undefined : beginBy,
      ),
    );
  }

  receive(from: string, message: DeviceMessage): void {
    if (message.step === "call") {
      const [incarnation, beginBy] = [this.#node.incarnations.get(from), this.#node.now + BEGIN_MS];
      const phase = isOrder(message.command) ? "received" : "approved";
      this.#calls.set(this.#nextRunId(), { from, incarnation, message, beginBy, phase });
    }
    for (const [runId, call] of this.#calls) {
      if (call.from !== from || call.message.key !== message.key) continue;
      if (message.step === "cancel") this.#abort(runId, "cancelled");
      else if (message.step === "go" && call.phase === "ready") call.phase = "approved";
    }
  }

  /** Reports the result of a local process; returns false if the call was not delegated to this node. */
  done(runId: number, outcome: DeviceOutcome): boolean {
    const call = this.#calls.get(runId);
    if (call !== undefined)
      this.#node.send(call.from, { t: "device", key: call.message.key, step: "result", outcome });
    return this.#calls.delete(runId);
  }

  reconcile(): void {
    const node = this.#node;
    for (const [runId, call] of this.#calls) {
      const { from, phase, message } = call;
      const isFollowed = follows(node, call);
      if (phase === "running" ? !isFollowed : node.now >= call.beginBy) {
        this.#abort(runId, `${node.self} cannot confirm that ${from} is the DC`);
      } else if (isFollowed && phase === "received") {
        call.phase = "ready";
        node.send(from, { t: "device", key: message.key, step: "ready" });
      } else if (isFollowed && phase === "approved") {
        call.phase = "running";
        node.out.push({ kind: "run-device", command: { ...message.command, runId } });
      }
    }
  }

  #abort(runId: number, detail: string): void {
    if (this.#calls.get(runId)?.phase === "running")
      this.#node.out.push({ kind: "kill-device", runId });
    this.done(runId, { ok: false, detail });
  }
}

function follows(node: ThisNode, { from, incarnation, message: { by } }: Call): boolean {
  if (coordinatorOf(node) !== from || node.members().get(from) !== incarnation) return false;
  return isQuorate(node) ? !by.acting && by.term === node.election.term : by.acting;
}
