import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { Membership } from "../../membership/membership.ts";
import { SplitArbitration } from "../../membership/split-arbitration.ts";
import type { View } from "../../membership/view.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import { Listening } from "../definition/listening.ts";
import { arbitrationSettings } from "../settings/quorum-policy.ts";
import { AdvertWriter } from "./advert-writer.ts";
import { ServedShares } from "./claim-delay.ts";
import { CutOff } from "./cut-off.ts";
import { LinkTable } from "./link-table.ts";
import { LastContacts } from "./node-contact.ts";
import { Trust } from "./node-trust.ts";
import { OwnReport } from "./own-report.ts";
import { PeerReleases } from "./peer-releases.ts";
import { Takeovers } from "./release-time.ts";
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
  readonly releases = new PeerReleases();
  readonly shares = new ServedShares();
  readonly links = new LinkTable();
  readonly advert = new AdvertWriter();
  readonly listening: Listening;
  /** Asks the tie-breaker of the definition, where there is one. */
  readonly arbitration: SplitArbitration;
  readonly followed = new FollowedDc();
  readonly restarts = new Restarts();
  readonly takeovers: Takeovers;
  readonly reunions = new ShortReunions();
  readonly cutOff = new CutOff();
  readonly ownReport = new OwnReport();
  readonly trust: Trust;

  constructor({ self, incarnation, definition, stored, now, ...options }: NodeOptions) {
    const { nodes, quorum, messaging } = definition;
    const { advertIntervalMs } = messaging;
    this.membership = new Membership({
      ...{ self, incarnation, nodes, quorum },
      formDelayMs: FORM_DELAY_MS,
      graceMs: 5 * advertIntervalMs,
      ownShare: () => this.advert.serves,
    });
    this.lastContacts = new LastContacts(now);
    this.listening = new Listening(advertIntervalMs, options.awaitedUntil);
    if (!options.awaitsLinks) this.listening.begin(now);
    this.arbitration = new SplitArbitration(arbitrationSettings(definition));
    this.takeovers = new Takeovers(stored.snapshot !== undefined || stored.entries.length > 0);
    this.trust = new Trust(now);
  }

  nextDeadline({ now }: NodeFacts): Instant | undefined {
    return earliest([
      this.membership.nextDeadline(),
      this.restarts.nextDeadline(),
      this.takeovers.nextDeadline(),
      this.reunions.nextDeadline(now),
      this.cutOff.until,
      this.arbitration.nextDeadline(),
      this.trust.nextDeadline(),
      this.listening.nextDeadline(),
    ]);
  }
}
