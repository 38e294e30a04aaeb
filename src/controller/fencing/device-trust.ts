import { note } from "../../core/note.ts";
import { DISTRUST_RECORD } from "../../model/grace-period.ts";
import { warning } from "../../model/warning-words.ts";
import { RecordWriter, recorded } from "../grace/node-records.ts";
import { isDc, type NodeFacts } from "../node-facts.ts";
import type { ThisNode } from "../this-node.ts";

/**
 * The power devices that have reported a running node as off. Such a device does not fence that node
 * until it reports "on". The CIB keeps the verdict, since the DC may be the next node to be fenced.
 */
export class DeviceTrust {
  readonly #writer = new RecordWriter();
  /** Verdicts that are not in the CIB yet. */
  readonly #unrecorded = new Map<string, { readonly device: string; readonly target: string }>();

  isDistrusted(node: NodeFacts, device: string, target: string): boolean {
    return this.#unrecorded.has(`${target} ${device}`) || isRecorded(node, device, target);
  }

  distrust(node: ThisNode, device: string, target: string): void {
    if (this.isDistrusted(node, device, target)) return;
    this.#unrecorded.set(`${target} ${device}`, { device, target });
    const { message, hint } = warning("FENCE_DEVICE_DISTRUSTED", "error", { device, target });
    node.out.push(note("error", "fencing-lie", message, { node: target, device, hint }));
  }

  restore(node: ThisNode, device: string, target: string): void {
    this.#unrecorded.delete(`${target} ${device}`);
    if (isDc(node)) this.#writer.write(node, target, DISTRUST_RECORD + device, undefined);
    const message = `the fencing device ${device} reports ${target} as on, and is trusted again`;
    node.out.push(note("info", "fence-device", message, { device }));
  }

  settle(node: ThisNode): void {
    for (const [key, { device, target }] of this.#unrecorded) {
      if (isRecorded(node, device, target)) this.#unrecorded.delete(key);
      else if (isDc(node)) this.#writer.write(node, target, DISTRUST_RECORD + device, "true");
    }
  }
}

function isRecorded(node: NodeFacts, device: string, target: string): boolean {
  return recorded(node, target, DISTRUST_RECORD + device) !== undefined;
}
