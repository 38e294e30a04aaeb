import type { Millis } from "../../core/units.ts";
import { Membership } from "../../membership/membership.ts";
import { SplitArbitration } from "../../membership/split-arbitration.ts";
import type { View } from "../../membership/view.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { Listening, listeningMs } from "../definition/listening.ts";
import type { Planning } from "../planning/node-planning.ts";
import { arbitrationSettings } from "../settings/quorum-policy.ts";
import { AdvertWriter } from "./advert-writer.ts";
import { Advertiser } from "./advertiser.ts";
import { CutOff } from "./cut-off.ts";
import { LinkTable } from "./link-table.ts";
import { LostQuorum } from "./lost-quorum.ts";
import { LastContacts } from "./node-contact.ts";
import { Trust } from "./node-trust.ts";
import { OwnReport } from "./own-report.ts";
import { PeerVersions } from "./peer-versions.ts";
import { ReleaseWaits } from "./release-waits.ts";
import { Restarts } from "./restart-grace.ts";
import { ShortReunions } from "./short-reunions.ts";
import { FollowedDc } from "./tie-breaker-input.ts";

/** How long a view may take to form after a peer is heard. */
const FORM_DELAY_MS: Millis = 20;

export interface ViewNews {
  readonly hasChanged: boolean;
  readonly lost: readonly string[];
}

/** The state of the other nodes: their reachability, their membership and the waits for them. */
export class Peers {
  readonly membership: Membership;
  view: View | undefined;
  /** Whether the view changed in this step, and which nodes it lost. */
  viewNews: ViewNews = { hasChanged: false, lost: [] };
  /** Last incarnation heard of each peer. */
  readonly incarnations = new Map<string, number>();
  readonly lastContacts: LastContacts;
  readonly versions: PeerVersions;
  readonly links = new LinkTable();
  readonly advert = new AdvertWriter();
  readonly advertiser: Advertiser;
  readonly listening: Listening;
  /** Asks the tie-breaker of the definition, where there is one. */
  readonly arbitration: SplitArbitration;
  readonly followed = new FollowedDc();
  readonly restarts = new Restarts();
  readonly releaseWaits: ReleaseWaits;
  readonly reunions: ShortReunions;
  readonly lostQuorum: LostQuorum;
  readonly cutOff: CutOff;
  readonly ownReport = new OwnReport();
  readonly trust: Trust;

  constructor(node: ThisNode, { coordinator, executor }: Planning, options: NodeOptions) {
    const { self, incarnation, definition, stored, now } = options;
    const { nodes, quorum, messaging } = definition;
    const { advertIntervalMs } = messaging;
    // The seats are kept for as long as this daemon listens for its peers.
    const until = Math.max(now + listeningMs(advertIntervalMs), options.awaitedUntil ?? now);
    this.membership = new Membership({
      ...{ self, incarnation, nodes, quorum },
      formDelayMs: FORM_DELAY_MS,
      graceMs: 5 * advertIntervalMs,
      inheritedSeats: { names: options.seats ?? [], until },
      ownShare: () => this.advert.serves,
    });
    this.lastContacts = new LastContacts(now);
    this.listening = new Listening(advertIntervalMs, options.awaitedUntil);
    if (!options.awaitsLinks) this.listening.begin(now);
    this.arbitration = new SplitArbitration(arbitrationSettings(definition));
    this.releaseWaits = new ReleaseWaits(
      node,
      stored.snapshot !== undefined || stored.entries.length > 0,
    );
    this.versions = new PeerVersions(node);
    this.advertiser = new Advertiser(node, executor, this.advert, this.ownReport);
    this.reunions = new ShortReunions(node);
    this.lostQuorum = new LostQuorum(node);
    this.cutOff = new CutOff(node);
    this.trust = new Trust(node, executor, coordinator.status);
  }
}
