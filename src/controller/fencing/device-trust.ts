import { recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

interface Verdict {
  readonly device: string;
  readonly target: string;
  readonly isDistrusted: boolean;
}

/**
 * The power devices that have reported a running node as off. Such a device does not fence that node
 * until it reports "on" while the node answers. The CIB keeps the verdict,
 * since the DC may be the next node to be fenced.
 */
export class DeviceTrust {
  readonly #node: ThisNode;
  /** Verdicts that are not in the CIB yet. */
  readonly #unrecorded = new Map<string, Verdict>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** Distrust applies at once. Trust returns only with its commit, when it holds for the next DC too. */
  isDistrusted(device: string, target: string): boolean {
    return (
      this.#unrecorded.get(`${target} ${device}`)?.isDistrusted === true ||
      hasRecord(this.#node, device, target)
    );
  }

  distrust(device: string, target: string): void {
    const wasDistrusted = this.isDistrusted(device, target);
    this.#unrecorded.set(`${target} ${device}`, { device, target, isDistrusted: true });
    if (wasDistrusted) return;
    const { message, hint } = warning("FENCE_DEVICE_DISTRUSTED", { device, target });
    this.#node.out.push(note("error", "fencing-lie", message, { node: target, device, hint }));
  }

  restore(device: string, target: string): void {
    this.#unrecorded.set(`${target} ${device}`, { device, target, isDistrusted: false });
    const message = `the fencing device ${device} reports ${target} as on, and is trusted again`;
    this.#node.out.push(note("info", "fence-device", message, { device }));
  }

  reconcile(): void {
    const node = this.#node;
    for (const [key, { device, target, isDistrusted }] of this.#unrecorded) {
      const record = RECORDS.distrusted.of(device);
      const isSettled =
        hasRecord(node, device, target) === isDistrusted && !node.records.isOpen(record, target);
      if (isSettled || (!isDistrusted && node.by === undefined)) this.#unrecorded.delete(key);
      else if (isDc(node)) node.records.write(record, target, isDistrusted);
    }
  }
}

function hasRecord(node: NodeFacts, device: string, target: string): boolean {
  return recordOf(node.cib, RECORDS.distrusted.of(device), target) ?? false;
}
