import type { RecordAnswer } from "../model/agents/agent-record.ts";
import type { ControlMethod, ControlRequest, ControlResults } from "../model/reports/control.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { reasonToWait } from "./awaited-peers.ts";
import {
  type Copy,
  DRBD_RECORD,
  dueChange,
  nextCopyRecord,
  readCopyRecord,
  reasonNotCurrent,
} from "./copy-record.ts";
import { type DrbdState, isConnected } from "./drbd-state.ts";

/** Both functions reject if they get no answer. */
export interface KeeperPorts {
  readonly self: string;
  request<Method extends ControlMethod>(
    request: Extract<ControlRequest, { method: Method }>,
  ): Promise<ControlResults[Method]>;
  /** Returns undefined if the resource is down. */
  readState(name: string): Promise<DrbdState | undefined>;
}

export interface Observation extends Copy {
  readonly answer: RecordAnswer;
}

export interface FenceVerdict {
  readonly outcome: "marked" | "refused" | "wait";
  readonly reason: string;
}

/** Applies the rules of `copy-record.ts` on one node, for the handlers and the daemon. */
export class RecordKeeper {
  readonly #ports: KeeperPorts;
  readonly #resource: string;
  readonly #name: string;

  /** `resource` is DRBD's name. */
  constructor(ports: KeeperPorts, resource: string) {
    this.#ports = ports;
    this.#resource = resource;
    this.#name = DRBD_RECORD + resource;
  }

  /**
   * Reads the record before the kernel's state, so that a handler that runs in between makes a later write fail.
   * Optionally reads an attribute of each node.
   * Returns undefined if the resource is down.
   */
  async observe(attribute?: string): Promise<Observation | undefined> {
    const answer = await this.#ports.request({
      method: "record",
      name: this.#name,
      ...(attribute && { attribute }),
    });
    const record = readCopyRecord(answer.value, answer.isOutdated);
    const state = await this.#ports.readState(this.#resource);
    return state && { self: this.#ports.self, answer, record, state };
  }

  /** One attempt of the fence-peer handler. */
  async fencePeer(status: StatusReport, hosts: readonly string[]): Promise<FenceVerdict> {
    const wait = reasonToWait(status, hosts);
    if (wait !== undefined) return { outcome: "wait", reason: wait };
    const seen = await this.observe();
    if (seen === undefined || isConnected(seen.state))
      return { outcome: "wait", reason: "DRBD is connected or down" };
    switch (reasonNotCurrent(seen)) {
      case "marked":
        return {
          outcome: "refused",
          reason: `this copy is outdated; only ${seen.record.sole} has current data`,
        };
      case "unproven":
        return {
          // A frozen primary continues if an operator chooses it.
          outcome: seen.state.isPrimary ? "wait" : "refused",
          reason: "nothing proves that this copy is current; see paceline status",
        };
      case undefined:
        await this.write(seen, seen.self);
        return { outcome: "marked", reason: "the peer's copy is recorded as outdated" };
    }
  }

  /** Brings the record into line with an observation. */
  async reconcile(seen: Observation): Promise<void> {
    const change = dueChange(seen);
    if (change !== undefined) await this.write(seen, change.sole);
  }

  /** Rejects if the record has changed, or has become doubtful, since the observation. */
  async write({ answer, record }: Observation, sole: string | undefined): Promise<void> {
    const value = nextCopyRecord(record, sole);
    const swap = { expected: answer.value, value, isChoice: answer.isOutdated === true };
    await this.#ports.request({ method: "record", name: this.#name, swap });
  }
}
