import type { Share } from "../model/cluster/peer.ts";
import { chooseDecision, latestDc } from "./hub-choice.ts";
import type { HeardPeer, LinkMatrix } from "./link-matrix.ts";
import type { MembershipOptions } from "./membership-io.ts";
import type { QuorumVerdict } from "./quorum.ts";
import type { Seats } from "./seats.ts";
import { chooseGroups, type Worth } from "./view-formation.ts";
import type { Exclusions, ViewDecision } from "./view-id.ts";

/** The state of the membership that the hub reads. */
export interface HubFacts {
  readonly self: string;
  readonly heard: ReadonlyMap<string, HeardPeer>;
  readonly matrix: LinkMatrix;
  readonly seats: Seats;
  nodes(): MembershipOptions["nodes"];
  members(): readonly string[];
  ownShare(): Share | undefined;
  /** The quorum that these nodes would have, apart from the waits after a boot. */
  quorumOf(names: ReadonlySet<string>): QuorumVerdict;
}

/** Decides which nodes are excluded when links are broken, or follows the node that does (`membership.ts`, rules 2 to 4). */
export class Hub {
  readonly #facts: HubFacts;
  #follows = false;
  #isUndisputed = false;
  #ownExclusions: Exclusions = [];

  constructor(facts: HubFacts) {
    this.#facts = facts;
  }

  /** There was nothing to decide at the last call of `decide`. */
  get isUndisputed(): boolean {
    return this.#isUndisputed;
  }

  /** Returns the exclusions in force, and the decision that they come from unless this node made it. */
  decide(mutual: readonly HeardPeer[]): {
    decision: ViewDecision | undefined;
    exclusions: Exclusions;
  } {
    const { self, heard, matrix, seats } = this.#facts;
    this.#isUndisputed =
      !matrix.needsHub && mutual.every(({ decision }) => (decision?.excluded.length ?? 0) === 0);
    const isHolder = seats.isSeatedAmong(mutual);
    const own = { isHolder, size: heard.size, decides: !this.#follows, name: self };
    const decision = this.#isUndisputed
      ? undefined
      : chooseDecision(own, mutual, (peer) => seats.of(peer) !== undefined);
    this.#follows = decision !== undefined;
    if (decision !== undefined) return { decision, exclusions: decision.excluded };
    this.#ownExclusions = this.#chooseExclusions();
    return { decision, exclusions: this.#ownExclusions };
  }

  #chooseExclusions(): Exclusions {
    const facts = this.#facts;
    const { self, heard, matrix, seats } = facts;
    const broken = matrix.broken();
    if (broken.length === 0) return [];
    const votes = new Map(facts.nodes().map((node) => [node.name, node.votes]));
    const members = new Set(facts.members());
    const out = new Set(this.#ownExclusions.flat());
    const dc = latestDc(heard.values());
    seats.noteShare(self, facts.ownShare());
    const claimOf = seats.claims(heard.values());
    const worthOf = (name: string): Worth => {
      const isMember = members.has(name) && !out.has(name);
      return { ...claimOf(name), isDc: name === dc, isMember, votes: votes.get(name) ?? 0 };
    };
    return chooseGroups(broken, worthOf, (excluded) => this.#shortfall(excluded));
  }

  /** Half of the votes are better than a minority: a tie-breaker or fencing may give them quorum. */
  #shortfall(excluded: readonly string[]): number {
    const { matrix, seats } = this.#facts;
    if (seats.support === "lacking") return 0;
    const rest = this.#facts
      .nodes()
      .map(({ name }) => name)
      .filter((name) => matrix.isAlive(name) || seats.reserved.has(name))
      .filter((name) => !excluded.includes(name));
    const { quorate, evenSplit } = this.#facts.quorumOf(new Set(rest));
    return quorate ? 0 : evenSplit ? 1 : 2;
  }
}
