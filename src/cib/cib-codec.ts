import { isFields } from "../core/json-fields.ts";
import type { Cib } from "../model/cluster/cib.ts";
import { isCib } from "./cib-shape.ts";

/**
 * The CIB as text, for Raft's snapshots: a JSON object with a format version and a checksum over the
 * content. The checksum is against our own mistakes (two nodes that disagree, a truncated transfer);
 * storage and frames have their own.
 */
export const CIB_FORMAT = 1;

export type DecodedCib =
  | { readonly ok: true; readonly cib: Cib }
  | { readonly ok: false; readonly code: string; readonly message: string };

export function encodeCib(cib: Cib): string {
  const content = JSON.stringify(cib);
  return JSON.stringify({ format: CIB_FORMAT, checksum: checksum(content), content });
}

/** Explains why a later release's snapshot is unusable; undefined for any other text. */
export function newerCib(text: string): string | undefined {
  const { format } = Object(parse(text)) as { readonly format?: unknown };
  if (typeof format !== "number" || format <= CIB_FORMAT) return undefined;
  return `the state of the cluster has format ${format}; this release reads up to ${CIB_FORMAT}`;
}

/** Short digest of a CIB: equal on all nodes that applied the same log. */
export function cibDigest(cib: Cib): string {
  return checksum(JSON.stringify(cib));
}

export function decodeCib(text: string): DecodedCib {
  const outer = parse(text);
  if (!isFields(outer)) return bad("CIB_UNREADABLE", "the snapshot is not a JSON object");
  const { format, checksum: sum, content } = outer as Record<string, unknown>;
  if (format !== CIB_FORMAT) {
    return bad("CIB_FORMAT", `the snapshot has format ${String(format)}; this is ${CIB_FORMAT}`);
  }
  if (typeof content !== "string" || checksum(content) !== sum) {
    return bad("CIB_CHECKSUM", "the snapshot's content does not match its checksum");
  }
  const cib = parse(content);
  if (!isCib(cib)) return bad("CIB_SHAPE", "the snapshot's content is not a CIB");
  // Digests depend on key order, so `definition` keeps its position even when JSON omitted it.
  const { index, definition, ...rest } = cib;
  return { ok: true, cib: { index, definition, ...rest } };
}

function bad(code: string, message: string): DecodedCib {
  return { ok: false, code, message };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** FNV-1a over UTF-16 units, 2 x 32 bits with different offsets. */
function checksum(text: string): string {
  let low = 0x811c9dc5;
  let high = 0x050c5d1f;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    low = Math.imul(low ^ unit, 0x01000193);
    high = Math.imul(high ^ unit ^ (low >>> 16), 0x01000193);
  }
  return hex(high) + hex(low);
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, "0");
}
