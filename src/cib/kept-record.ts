import type { Cib } from "../model/cluster/cib.ts";
import type { LeftActive } from "../model/cluster/cluster-status.ts";

/** A permanent node attribute: `SERIAL RESOURCE=ROLE[=released] ...`. */
export const KEPT_RECORD = "#fencing-kept";

export interface KeptEntry extends LeftActive {
  /** The guardian must stop it again, but may not know that yet. */
  readonly isReleased: boolean;
}

/** The resources that a node's guardian may leave running. */
export interface KeptRecord {
  /** Differs from that of every earlier record; undefined if there is no record. */
  readonly serial: string | undefined;
  readonly entries: readonly KeptEntry[];
}

export function keptRecord({ attributes }: Cib, node: string): KeptRecord {
  const text = attributes?.find((each) => each.node === node && each.name === KEPT_RECORD)?.value;
  const [serial, ...words] = text?.split(" ") ?? [];
  const entries = words.map((word) => {
    const [resource = "", role, mark] = word.split("=");
    return { resource, role: role as LeftActive["role"], isReleased: mark !== undefined };
  });
  return { serial, entries };
}

/** The record's text after the serial. */
export function keptText(entries: readonly KeptEntry[]): string {
  return entries
    .map(({ resource, role, isReleased }) => `${resource}=${role}${isReleased ? "=released" : ""}`)
    .sort()
    .join(" ");
}
