import type { Millis, WallTime } from "../../core/units.ts";
import type { NodeSettings } from "../../model/definition/definition.ts";
import type { LinkReport } from "../../model/reports/status-report.ts";

/** Messaging repeats the `elsewhere` event every ten seconds while such frames arrive. */
const ELSEWHERE_MS: Millis = 30_000;

/** The state of each link to each peer, as reported by the messaging layer. */
export class LinkTable {
  /** This node cannot send on any link, so the silence of its peers proves nothing. */
  isMute = false;
  isMuteSinceStart = false;
  /** Another daemon with this node's name, as last heard. */
  namesake: { readonly address: string; readonly at: WallTime } | undefined;
  /** Daemons that use a node's name from an address that it does not have, as last heard. */
  readonly elsewhere = new Map<string, { readonly address: string; readonly at: WallTime }>();
  readonly #links = new Map<string, { up: boolean; since: WallTime }>();

  /** `isFirst` marks the first report from messaging. */
  setMute(isMute: boolean, isFirst: boolean): void {
    this.isMuteSinceStart = isMute && (isFirst || this.isMuteSinceStart);
    this.isMute = isMute;
  }

  set(node: string, link: number, up: boolean, since: WallTime): void {
    this.#links.set(`${node} ${link}`, { up, since });
  }

  /** The unexpected address from which a node was recently heard, if any. */
  elsewhereNow(node: string, now: WallTime): string | undefined {
    const told = this.elsewhere.get(node);
    return told === undefined || now - told.at > ELSEWHERE_MS ? undefined : told.address;
  }

  reports(nodes: readonly NodeSettings[]): Map<string, LinkReport[]> {
    const reports = new Map<string, LinkReport[]>();
    for (const node of nodes) {
      const rows: LinkReport[] = [];
      for (const [link, address] of node.addresses.entries()) {
        const known = this.#links.get(`${node.name} ${link}`);
        if (known === undefined) continue;
        rows.push({
          link,
          address,
          up: known.up,
          since: known.since,
          roundTripMs: null,
          lossPercent: null,
        });
      }
      reports.set(node.name, rows);
    }
    return reports;
  }
}
