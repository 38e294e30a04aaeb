import type { Instant, Millis } from "../../core/units.ts";

/** What every advertisement says about its sender. Small: it travels ten times a second. */
export interface AdvertBody {
  /** Rank in DC elections; higher goes first. */
  readonly priority: number;
  /** The view this node lives in: its counter and the node that formed it. */
  readonly viewId: string;
  /** The DC this node follows, empty if none. */
  readonly dc: string;
  readonly term: number;
  readonly quorate: boolean;
  /** Version of the definition this node runs (index of its last change in the CIB). */
  readonly definitionVersion: number;
  /** Short digest of what is active here: a hint, see `saysTheSame`. */
  readonly activeDigest: string;
  /** Running operations, when anything else in here last changed: a hint. */
  readonly load: number;
  /** It takes several messages in one (`io/transport/message-packs.ts`). */
  readonly readsPacks?: true;
  /** It waits for the grace period of a silent node (`controller/grace/grace-agreement.ts`). */
  readonly supportsGrace?: true;
}

/**
 * Whether two advertisements differ in nothing but hints. A hint travels with the next frame; nobody
 * is woken for it, since it changes twice with each operation.
 */
export function saysTheSame(a: AdvertBody, b: AdvertBody): boolean {
  return (
    a.priority === b.priority &&
    a.viewId === b.viewId &&
    a.dc === b.dc &&
    a.term === b.term &&
    a.quorate === b.quorate &&
    a.definitionVersion === b.definitionVersion
  );
}

/** Whether its view id names nodes that are left out (`membership/view-id.ts`). */
export function leavesOut({ viewId }: AdvertBody): boolean {
  return viewId.includes("!");
}

/** What the messaging layer tells the rest of the node. All times are this node's monotonic time. */
export type PeerEvent =
  | {
      /** First advertisement of this incarnation, or the first after `peer-down`. */
      readonly kind: "peer-up";
      readonly node: string;
      readonly incarnation: number;
      readonly advert: AdvertBody;
      readonly at: Instant;
    }
  | {
      /** The contents of its advertisement changed beyond its hints, or what it hears did. */
      readonly kind: "peer-advert";
      readonly node: string;
      readonly incarnation: number;
      readonly advert: AdvertBody;
      /** Other nodes that this peer hears directly. */
      readonly hears: readonly string[];
      readonly at: Instant;
    }
  | {
      /** Not alive any more: silent past the bound and no answer to probes, or it said goodbye. */
      readonly kind: "peer-down";
      readonly node: string;
      readonly incarnation: number;
      readonly reason: "silent" | "left" | "restarted" | "stuck";
      /** Silent, and its guardian had told that the daemon is dead. */
      readonly isCrashed?: true;
      /** When its last authentic frame arrived. */
      readonly lastHeard: Instant;
      readonly at: Instant;
    }
  | {
      readonly kind: "link";
      readonly node: string;
      readonly link: number;
      readonly up: boolean;
      readonly at: Instant;
    }
  | {
      /** A whole message over the reliable, ordered channel of that incarnation. */
      readonly kind: "message";
      readonly node: string;
      readonly incarnation: number;
      readonly payload: Uint8Array;
      readonly at: Instant;
    }
  | {
      /** This node did not run for so long: do not judge others by that time. */
      readonly kind: "self-paused";
      readonly ms: Millis;
      readonly at: Instant;
    }
  | {
      /** Whether this node can send nothing on any link, for a reason of its own host; the first time at its start. */
      readonly kind: "mute";
      readonly isMute: boolean;
      readonly at: Instant;
    }
  | {
      /** A daemon with the name of that node sends from an address that the node does not have. */
      readonly kind: "elsewhere";
      readonly node: string;
      readonly address: string;
      readonly at: Instant;
    }
  | {
      /** What comes from an address of that node can't be read: another key or release. */
      readonly kind: "unreadable";
      readonly node: string;
      readonly cause: "key" | "version";
      readonly at: Instant;
    }
  | {
      /** The others know a later incarnation of this node, or this one as further on: they ignore its frames. */
      readonly kind: "outlived";
      readonly incarnation: number;
      readonly at: Instant;
    }
  | {
      /** Another daemon uses our name with a different incarnation. */
      readonly kind: "name-conflict";
      readonly node: string;
      readonly address: string;
      /** It was started later than we: peers heed it, and not us any more. */
      readonly superseded: boolean;
      readonly at: Instant;
    };

/** How a peer is heard lately. */
export interface PeerQuality {
  readonly node: string;
  readonly links: readonly {
    readonly link: number;
    readonly up: boolean;
    /** The last round trip on this link, while it is up. */
    readonly roundTripMs?: Millis;
  }[];
  /** The shortest of the last ones; undefined before the first, and while it is not heard. */
  readonly roundTripMs?: Millis;
  /** Of its advertisements, 0 to 1. */
  readonly lossShare?: number;
  /** By how much its advertisements came late, at most. */
  readonly latenessMs?: Millis;
}

/** What the rest of the node asks of the messaging layer. */
export type MessagingCommand =
  | { readonly kind: "advertise"; readonly body: AdvertBody }
  | { readonly kind: "send"; readonly to: string; readonly payload: Uint8Array }
  /** Peers, addresses, interval … from the (new) definition. Running channels survive. */
  | { readonly kind: "configure"; readonly config: MessagingConfig }
  /** Say goodbye in the last advertisements. */
  | { readonly kind: "leave" }
  /** The main loop is alive; without it for `stuckAfterMs` the advertisements say "stuck". */
  | { readonly kind: "main-alive" };

/**
 * The largest datagram looked at. Peers may have been given a larger `max-datagram` than we were, up
 * to a jumbo frame; what is larger was not sent by a paceline.
 */
export const MAX_FRAME_BYTES = 9_216;

export interface MessagingConfig {
  readonly cluster: string;
  readonly self: string;
  readonly transport: "multicast" | "unicast";
  readonly group: string;
  readonly port: number;
  readonly advertIntervalMs: Millis;
  readonly maxDatagram: number;
  readonly stuckAfterMs: Millis;
  /** All nodes of the definition, this one included, each with one address per link. */
  readonly nodes: readonly { readonly name: string; readonly addresses: readonly string[] }[];
  /**
   * A silent daemon whose host answers is waited for (`host-probes.ts`). `one`: only while this node and
   * all others hear each other.
   */
  readonly waitsForHosts?: "all" | "one";
  /** … and then at least so long, however short the interval is. */
  readonly stallFloorMs?: Millis;
  /** The hosts have moved: what is sent from the addresses that nodes had before is not from them. */
  readonly haveMoved?: true;
}
