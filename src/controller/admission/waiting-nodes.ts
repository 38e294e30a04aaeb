import { openFencing } from "../../cib/away-nodes.ts";
import type { Sighting } from "../../cib/record-codecs.ts";
import type { ClusterStatus, NodeStatus } from "../../model/cluster/cluster-status.ts";
import type { NodeReason } from "../../model/reports/status-codes.ts";
import type { NodeReport, StatusReport } from "../../model/reports/status-report.ts";
import { nodeWords } from "../../model/text/status-words.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { contactOf } from "../peers/node-contact.ts";
import type { Peers } from "../peers/peers.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { compareReports, isSinceAdmission, unrecordedMembers } from "./admission-records.ts";
import { relayedSightings } from "./sightings.ts";

/** The states of one report in the order in which they can follow each other. */
const STATES: readonly Sighting["state"][] = ["probing", "idle", "active"];

/** These warnings would mislead on a waiting node: the other nodes run, and have quorum. */
const ABOUT_FENCING_OTHERS = ["unfenceable", "MAYBE_OFF"];

/**
 * The DC's verdict on the nodes that run outside its view. Their reports are newer than the records of how they
 * departed.
 *
 *     idle      counts as off
 *     probing   may run anything; its fencing, and all that needs it, waits for the outcome
 *     active    may run anything, and is fenced
 */
export class WaitingNodes {
  readonly #node: NodeFacts;
  readonly #peers: Peers;
  readonly #status: () => CollectedStatus;

  constructor(node: NodeFacts, peers: Peers, status: () => CollectedStatus) {
    this.#node = node;
    this.#peers = peers;
    this.#status = status;
  }

  get #isUsed(): boolean {
    const node = this.#node;
    const { fencingEnabled } = node.definition.choices;
    return fencingEnabled && isDc(node) && this.#peers.versions.seatSupport() === "all";
  }

  /** The members whose admission is not committed yet. */
  unrecorded(): string[] {
    return this.#isUsed ? unrecordedMembers(this.#node, this.#status()).map(([name]) => name) : [];
  }

  /** The latest report of each node that has made one since it was last admitted or recorded as gone. */
  reports(): ReadonlyMap<string, Sighting> {
    const node = this.#node;
    const latest = new Map<string, Sighting>();
    const all = this.#isUsed ? relayedSightings(this.#status()) : [];
    all.sort((a, b) => compareReports(a, b) || STATES.indexOf(a.state) - STATES.indexOf(b.state));
    for (const sighting of all) {
      const { name, incarnation, state } = sighting;
      const isNews = state === "idle" || incarnation > goneIncarnation(node, name);
      if (isNews && !node.members().has(name) && isSinceAdmission(node, name, sighting))
        latest.set(name, sighting);
      else latest.delete(name);
    }
    return latest;
  }

  /** A fencing must name the latest incarnation, also if only another member has heard it. */
  learnIncarnations(): void {
    const { incarnations } = this.#peers;
    for (const { name, incarnation } of this.reports().values())
      if (incarnation > (incarnations.get(name) ?? 0)) incarnations.set(name, incarnation);
  }

  /** The planner's input according to the reports. */
  prepared(status: ClusterStatus): ClusterStatus {
    const reports = this.reports();
    if (reports.size === 0) return status;
    const known = new Map(status.nodes.map((each) => [each.name, each]));
    for (const { name, state } of reports.values()) {
      const before: NodeStatus = known.get(name) ?? { name, attributes: new Map(), history: [] };
      const absent = { ...before, member: false, daemonOnline: false, join: "down" } as const;
      if (state === "idle") known.set(name, { ...absent, expected: "down", history: [] });
      else known.set(name, { ...absent, expected: "member" });
    }
    return { ...status, nodes: [...known.values()] };
  }

  /** The nodes whose outcome is awaited. */
  probing(): string[] {
    return [...this.reports().values()].flatMap(({ name, state }) =>
      state === "probing" ? name : [],
    );
  }

  /** Shows the verdicts in a status report, or that this node itself is waiting. */
  describe(report: StatusReport): StatusReport {
    if (this.#node.view?.isWaiting) {
      const warnings = report.warnings.filter(({ code }) => !ABOUT_FENCING_OTHERS.includes(code));
      return { ...report, warnings, quorum: { ...report.quorum, isWaiting: true } };
    }
    const reports = this.reports();
    const describe = (row: NodeReport): NodeReport => {
      const state = reports.get(row.name)?.state;
      if (state === undefined || row.why?.code === "RESTARTING") return row;
      const contact = contactOf(this.#node, this.#peers, row.name);
      const why: NodeReason =
        state === "active"
          ? { code: "LOST", mayRun: true, contact }
          : { code: "WAITING", contact, isIdle: state === "idle" };
      const detail = nodeWords(why) ?? null;
      return { ...row, state: state === "idle" ? "offline" : "unclean", why, detail };
    };
    return reports.size === 0 ? report : { ...report, nodes: report.nodes.map(describe) };
  }
}

/** The latest incarnation that is recorded as fenced or as having left. */
function goneIncarnation({ cib }: NodeFacts, name: string): number {
  const left = cib.departures?.find(({ node }) => node === name);
  return Math.max(left?.incarnation ?? 0, openFencing(cib.fencing, name)?.incarnation ?? 0);
}
