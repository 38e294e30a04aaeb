import type { Tick } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Millis } from "../core/units.ts";
import type { PeerEvent, Share } from "../model/cluster/peer.ts";
import type { QuorumSettings } from "../model/definition/definition.ts";
import type { QuorumQuestion, TieBreakVerdict } from "./quorum.ts";
import type { InheritedSeats, SeatSupport } from "./seats.ts";
import type { View } from "./view.ts";

export interface MembershipOptions {
  readonly self: string;
  readonly incarnation: number;
  readonly nodes: readonly { readonly name: string; readonly votes: number }[];
  readonly quorum: QuorumSettings;
  /** How long a joining node waits for others to join in the same view. */
  readonly formDelayMs: Millis;
  /** How long two living nodes may not hear each other before one is left out. Default 500. */
  readonly graceMs?: Millis;
  readonly inheritedSeats?: InheritedSeats;
  /** This node's current share of the exclusive resources. */
  readonly ownShare?: () => Share | undefined;
}

export type MembershipInput =
  | Tick
  | { readonly kind: "peer"; readonly event: PeerEvent }
  /** Several peers are down: one view follows. */
  | { readonly kind: "losses"; readonly events: readonly PeerEvent[] }
  | {
      readonly kind: "rules";
      readonly nodes: MembershipOptions["nodes"];
      readonly quorum: QuorumSettings;
    }
  /** Votes that do not count at present, by the leader's committed decision. */
  | {
      readonly kind: "excused";
      readonly nodes: readonly string[];
      readonly awaited?: QuorumQuestion["awaited"];
    }
  | { readonly kind: "seats"; readonly support: SeatSupport }
  /** The members whose daemons are restarting. They keep their seats. */
  | { readonly kind: "reserved"; readonly nodes: readonly string[] }
  /** A cut that was shorter than this is over as soon as it is repaired. */
  | { readonly kind: "tolerate"; readonly ms: Millis }
  /** That node is certain not to act until it is seen again. */
  | {
      readonly kind: "dismissed";
      readonly node: string;
      readonly why?: "fenced" | "left" | "tie-break" | "operator";
    }
  | { readonly kind: "tie-break"; readonly verdict: TieBreakVerdict };

export type MembershipOutput =
  | Note
  /** Members or quorum changed. */
  | { readonly kind: "view"; readonly view: View }
  /** Fields for this node's advertisements. */
  | {
      readonly kind: "advertise";
      readonly viewId: string;
      readonly quorate: boolean;
      readonly seats: string | undefined;
    };
