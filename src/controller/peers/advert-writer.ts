import { RAFT_DEFAULTS } from "../../consensus/raft-types.ts";
import {
  type AdvertBody,
  equalsIgnoringHints,
  PROTOCOL_LEVEL,
  type Share,
  servesSame,
} from "../../model/cluster/peer.ts";

/** The advertised state of the node, apart from the view. */
export interface AdvertFacts {
  readonly dc: string;
  readonly term: number;
  readonly definitionVersion: number;
  /** Names of the active resources. */
  readonly active: readonly string[];
  readonly load: number;
  /** Called only when `active` is a new list. */
  readonly share: () => Share;
  readonly report: AdvertBody["report"];
}

/** Builds the node's advertisement. A change of load alone does not produce a new one. */
export class AdvertWriter {
  #viewId = "";
  #quorate = false;
  #seats: string | undefined;
  #hasHadQuorum = false;
  #share: Share | undefined;
  #serves: Share | undefined;
  #last: AdvertBody | undefined;
  #digest: { active: readonly string[]; text: string } = { active: [], text: "" };

  /** This node's share of the exclusive resources, as last advertised. */
  get serves(): Share | undefined {
    return this.#serves;
  }

  setView(viewId: string, quorate: boolean, seats: string | undefined): void {
    this.#viewId = viewId;
    this.#quorate = quorate;
    this.#hasHadQuorum ||= quorate;
    this.#seats = seats;
  }

  /** Returns the new advertisement, or undefined if it is unchanged. */
  write(facts: AdvertFacts): AdvertBody | undefined {
    this.#follow(facts);
    // The advertised share does not grow after a loss of quorum. Otherwise a copy that this node starts under
    // `no-quorum-policy: ignore` could make the hub exclude the serving node.
    const hasGrown = (this.#share?.count ?? 0) > (this.#serves?.count ?? 0);
    if (this.#quorate || !this.#hasHadQuorum || !hasGrown) this.#serves = this.#share;
    const body: AdvertBody = {
      priority: RAFT_DEFAULTS.priority,
      viewId: this.#viewId,
      dc: facts.dc,
      term: facts.term,
      quorate: this.#quorate,
      definitionVersion: facts.definitionVersion,
      activeDigest: this.#digest.text,
      load: facts.load,
      supportsGrace: true,
      level: PROTOCOL_LEVEL,
      seats: this.#seats,
      serves: this.#serves,
      report: facts.report,
    };
    if (this.#last !== undefined && isSame(this.#last, body)) return undefined;
    this.#last = body;
    return body;
  }

  #follow({ active, share }: AdvertFacts): void {
    // The list keeps its identity while its resources and their roles are unchanged.
    if (this.#digest.active === active) return;
    this.#digest = { active, text: digestOf(active) };
    const { priority, count } = share();
    this.#share = count === 0 ? undefined : { priority: Math.trunc(priority), count };
  }
}

function isSame(a: AdvertBody, b: AdvertBody): boolean {
  return equalsIgnoringHints(a, b) && a.activeDigest === b.activeDigest && servesSame(a, b);
}

function digestOf(active: readonly string[]): string {
  return active.length === 0 ? "" : fnv1a(active.join(" "));
}

/** 32-bit FNV-1a, used only to tell lists apart. */
function fnv1a(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  }
  return (hash >>> 0).toString(16).padStart(8, "0");
}
