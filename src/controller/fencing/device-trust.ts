import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import { DISTRUST_RECORD } from "../../model/definition/grace-period.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { RecordWriter, recorded } from "../state/node-records.ts";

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
  readonly #writer = new RecordWriter();
  /** Verdicts that are not in the CIB yet. */
  readonly #unrecorded = new Map<string, Verdict>();

  /** Distrust applies at once. Trust returns only with its commit, when it holds for the next DC too. */
  isDistrusted(node: NodeFacts, device: string, target: string): boolean {
    return (
      this.#unrecorded.get(`${target} ${device}`)?.isDistrusted === true ||
      isRecorded(node, device, target)
    );
  }

  distrust(node: ThisNode, device: string, target: string): void {
    const wasDistrusted = this.isDistrusted(node, device, target);
    this.#unrecorded.set(`${target} ${device}`, { device, target, isDistrusted: true });
    if (wasDistrusted) return;
    const { message, hint } = warning("FENCE_DEVICE_DISTRUSTED", { device, target });
    node.out.push(note("error", "fencing-lie", message, { node: target, device, hint }));
  }

  restore(node: ThisNode, device: string, target: string): void {
    this.#unrecorded.set(`${target} ${device}`, { device, target, isDistrusted: false });
    const message = `the fencing device ${device} reports ${target} as on, and is trusted again`;
    node.out.push(note("info", "fence-device", message, { device }));
  }

  settle(node: ThisNode): void {
    for (const [key, { device, target, isDistrusted }] of this.#unrecorded) {
      const name = DISTRUST_RECORD + device;
      const isSettled =
        isRecorded(node, device, target) === isDistrusted && !this.#writer.isOpen(target, name);
      if (isSettled || (!isDistrusted && node.by === undefined)) this.#unrecorded.delete(key);
      else if (isDc(node))
        this.#writer.write(node, target, name, isDistrusted ? "true" : undefined);
    }
  }
}

function isRecorded(node: NodeFacts, device: string, target: string): boolean {
  return recorded(node, target, DISTRUST_RECORD + device) !== undefined;
}
