import type { RecordAnswer } from "../model/agents/agent-record.ts";
import type { DatabaseEngine, Position } from "./database-engine.ts";
import { BLANK, type CopyId, type DatabaseRecord, nodeOf, unlessBlank } from "./database-record.ts";

/** The state of a data directory without a valid label. A `duplicate` is a replica or a backup. */
export type DataPhase = "empty" | "damaged" | "original" | "duplicate";

/** Release 0.3 treats `forked` like any other copy that cannot vote. */
export type Phase =
  DataPhase | "forked" | "down" | "starting" | "standby" | "voted" | "following" | "primary";

/** A node's report to its peers, written `PHASE COPY PORT EPOCH POSITION [SUSPICION [BACKLOG [RECEIVED]]]`. */
export interface PeerReport {
  /** The last three are not reported, but derived. */
  readonly phase: Phase | "stopped" | "offline" | "replaced";
  /** In a `DataPhase`, the system identifier. */
  readonly copy: CopyId;
  readonly port?: string | undefined;
  readonly epoch?: string | undefined;
  readonly position?: Position | undefined;
  /** Release 0.3 ignores this field. */
  readonly suspicion?: Suspicion | undefined;
  /** Release 0.4 ignores this field and the next. */
  readonly backlog?: Backlog | undefined;
  /** The end of the backlog of a standby in an election, if it is known. */
  readonly received?: Position | undefined;
}

/** A standby has stored log that it has not applied, so it cannot vote yet. After `failed`, it cannot vote at all. */
export type Backlog = "applying" | "failed";

/** Why a node would not take a missing primary for failed; see shutdown-suspicion.ts. */
export type Suspicion = "restarted" | "demotion";

export interface Peer extends PeerReport {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly site?: string | undefined;
}

/** One node's knowledge of all data nodes, including itself. Any of it may be stale. */
export interface ReplicaGroup {
  readonly engine: DatabaseEngine;
  readonly record: DatabaseRecord;
  /** After a forced takeover, an absent node may have a later record. */
  readonly isOutdated: boolean;
  readonly peers: readonly Peer[];
}

export function parsePeer({
  name,
  addresses,
  site,
  isOnline,
  value,
}: RecordAnswer["nodes"][number]): Peer {
  const [phase = "stopped", copy = BLANK, port, epoch, position, suspicion, backlog, received] =
    value.split(" ").map(unlessBlank);
  return {
    name,
    addresses,
    site,
    phase: isOnline ? (phase as Phase) : "offline",
    copy,
    port,
    epoch,
    position,
    suspicion: suspicion as Suspicion | undefined,
    backlog: backlog as Backlog | undefined,
    received,
  };
}

export function formatReport(report: PeerReport): string {
  const { phase, copy, port, epoch, position, suspicion, backlog, received } = report;
  // Every change is sent to the DC, so a moving position is left out.
  const isMoving = phase === "primary" || phase === "following";
  const optional = [suspicion, backlog, received];
  return [phase, copy, port, epoch, isMoving ? BLANK : position]
    .concat(optional.slice(0, optional.findLastIndex(Boolean) + 1))
    .map((each) => each || BLANK)
    .join(" ");
}

/** The report of a copy's node, unless that node now has another copy (rule 6). */
export function holderOf({ peers }: ReplicaGroup, copy: CopyId): Peer {
  const name = nodeOf(copy);
  const peer = peers.find((each) => each.name === name);
  if (peer === undefined) return { name, addresses: [], phase: "offline", copy: BLANK };
  const isSilent = peer.phase === "stopped" || peer.phase === "offline";
  return isSilent || peer.copy === copy ? peer : { ...peer, phase: "replaced" };
}

/** Whether a peer reports this phase for the current epoch (rule 3). */
export function isInPhase({ record }: ReplicaGroup, peer: PeerReport, phase: Phase): boolean {
  return peer.phase === phase && peer.epoch === record.epoch;
}

export function canVote({ phase }: PeerReport): boolean {
  return ["standby", "voted", "following", "primary"].includes(phase);
}

/** Whether a peer can be expected to vote, if only after it has applied its backlog. */
export function willVote(peer: PeerReport): boolean {
  return canVote(peer) && peer.backlog !== "failed";
}
