import { RECORDS } from "../cib/records.ts";
import { type DrbdState, isConnected, isInSync } from "./drbd-state.ts";

/** The start of the names of these records, as agents request them. */
export const DRBD_RECORD = RECORDS.drbdCopies.prefix.slice(RECORDS.agent.prefix.length);

/** In place of a node: the handler is in use, but the copies have never been compared. */
export const UNKNOWN_COPY = "?";

export interface CopyRecord {
  readonly serial: number;
  /** The only node with current data; undefined if both have it. */
  readonly sole: string | undefined;
  /** `doubtful`: after a forced takeover, an absent node may have a later version. */
  readonly standing: "reliable" | "doubtful" | "missing";
}

/** The format is `SERIAL [NODE]`. */
export function readCopyRecord(value: string, isDoubtful = false): CopyRecord {
  const [number, sole] = value.split(" ");
  const serial = Number(number) || 0;
  if (serial > 0 && sole !== UNKNOWN_COPY)
    return { serial, sole, standing: isDoubtful ? "doubtful" : "reliable" };
  return { serial, sole: undefined, standing: isDoubtful ? "doubtful" : "missing" };
}

export function nextCopyRecord({ serial }: CopyRecord, sole = ""): string {
  return `${serial + 1} ${sole}`.trimEnd();
}

/** One node's copy. */
export interface Copy {
  readonly self: string;
  readonly record: CopyRecord;
  readonly state: DrbdState;
}

/** Why a copy must not continue without its peer; undefined if it may. */
export function reasonNotCurrent({ self, record, state }: Copy): "marked" | "unproven" | undefined {
  if ((record.sole ?? self) !== self) return "marked";
  return record.standing === "reliable" || isProvenByDrbd(record, state) ? undefined : "unproven";
}

const STALE_DISKS = ["Diskless", "Failed", "Inconsistent", "Outdated"];
const READABLE_DISKS = ["Inconsistent", "Outdated", "Consistent", "UpToDate"];

/** UpToDate alone proves nothing: a disconnected copy keeps that state, however much it misses. */
function isProvenByDrbd({ standing }: CopyRecord, state: DrbdState): boolean {
  if (state.disk !== "UpToDate") return false;
  const isMissing = standing === "missing";
  // A frozen primary may have been superseded.
  if (state.isPrimary) return isMissing || state.peerDisk !== "DUnknown";
  // Without a connection, the peer's state is only remembered. An operator may have chosen the peer since.
  return (isMissing || isConnected(state)) && READABLE_DISKS.includes(state.peerDisk);
}

/** The change of the record that the kernel's state calls for. DRBD runs no handler if only the peer's disk fails. */
export function dueChange(copy: Copy): { readonly sole?: string } | undefined {
  const { self, record, state } = copy;
  if (reasonNotCurrent(copy) !== undefined)
    return record.serial === 0 ? { sole: UNKNOWN_COPY } : undefined;
  const isReliable = record.standing === "reliable";
  if (isInSync(state)) return isReliable && record.sole === undefined ? undefined : {};
  const isAhead = state.disk === "UpToDate" && STALE_DISKS.includes(state.peerDisk);
  const isRecorded = isReliable && record.sole !== undefined;
  return isAhead && (isConnected(state) || state.isPrimary || !isReliable) && !isRecorded
    ? { sole: self }
    : undefined;
}
