import type { WallTime } from "../../core/units.ts";
import { nodeDetail } from "../../health/node-problems.ts";
import { findProblems, isHealthy } from "../../health/problems.ts";
import type { ExplainReport, TimelineEntry } from "../../model/reports/control.ts";
import { shownPhase } from "../../model/reports/incident-times.ts";
import { hasQuorum } from "../../model/reports/service-report.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { placementWords } from "../../model/text/placement-words.ts";
import { isUnreachable } from "../../model/text/status-words.ts";
import { type Incident, incidentsOf } from "../../monitoring/incidents.ts";
import { type HeardLinks, linkEnds } from "../../monitoring/link-ends.ts";
import { clusterWideReport, type Observed } from "../../monitoring/observed.ts";
import { movePlaces, pageOffers } from "../../monitoring/page-commands.ts";
import type { AddressResource } from "../../policy/address-resources.ts";
import { stateWords } from "../../views/explain/explain-view.ts";
import { isUnconfirmed } from "../../views/status/resource-view.ts";
import { listenText, serverWords } from "../../views/status/service-view.ts";
import { clusterFacts, forecastLines, summaryLine } from "../../views/status/status-view.ts";
import { shownProblem } from "./problem-parts.ts";
import type { ResourcePast } from "./resource-past.ts";
import { resourceTable } from "./resource-table.ts";

export interface PageSource extends Observed {
  /** False if the last query failed, as during an election; `report` is then the previous one. */
  readonly isAnswered: boolean;
  readonly timeline: readonly TimelineEntry[];
  readonly past?: ResourcePast | undefined;
  readonly addresses: readonly AddressResource[];
  /** The addresses of each node, one for each link. */
  readonly places: ReadonlyMap<string, readonly string[]>;
  /** Whether the page offers control actions. */
  readonly isControlled?: boolean;
}

const INCIDENTS_MAX = 10;
const CHANGES_MAX = 20;

/** The data for the page's script. The texts are those of `paceline status`. */
export function pageState(source: PageSource, at: WallTime): object {
  const { report, self, ageMs, timeline } = source;
  if (report === undefined) return waiting(source, at);
  // The report may be cached, or be the last one received a long time ago.
  const aged = report.isOwnView === true ? report : { ...report, ageMs: ageMs ?? 0 };
  const problems = findProblems(aged);
  const isClusterWide = clusterWideReport(source) !== undefined;
  // The timeline of a node that is cut off lacks what the others have done since.
  const past = isClusterWide ? source.past : source.past && { ...source.past, records: new Map() };
  const links = linkRows(source, report);
  const ends = linkEnds(source.places, links);
  return {
    ...{ self, version: source.version, at },
    ...{ cluster: report.cluster, headline: summaryLine(aged, problems) },
    // An isolated node knows only its own resources.
    seesAll: isClusterWide && !report.resources.some(isUnconfirmed),
    isWell: isHealthy(problems),
    worst: problems[0]?.severity ?? "info",
    facts: [`seen by ${self}`, ...clusterFacts(report), ...forecastLines(report, problems)],
    problems: problems.map(shownProblem),
    nodes: report.nodes.map((node) => ({
      ...{ name: node.name, state: node.state, role: node.role, isDc: node.isDc },
      detail: nodeDetail(node),
      isUnreachable: isUnreachable(node) || node.state === "unclean",
      ...(node.mayStillRun && { mayStillRun: node.mayStillRun }),
      links: ends.get(node.name) ?? [],
      resources: report.resources.filter(({ nodes }) => nodes.includes(node.name)).map(heldName),
    })),
    services: serviceRows(report),
    links,
    resources: resourceTable({ report, problems, past, addresses: source.addresses, at }),
    incidents: incidentsOf(timeline).slice(0, INCIDENTS_MAX).map(shownIncident),
    changes: timeline
      .filter(({ incident }) => incident === undefined)
      .slice(-CHANGES_MAX)
      .reverse()
      .map(({ at: when, message }) => ({ at: when, message })),
    offers: source.isControlled === true ? pageOffers(report) : [],
    movePlaces: source.isControlled === true ? movePlaces(report) : [],
  };
}

function waiting({ self, version }: PageSource, at: WallTime): object {
  const headline = "this daemon has not seen the cluster yet";
  const lists = { problems: [], nodes: [], services: [] };
  const rest = {
    facts: [`seen by ${self}`],
    links: [],
    resources: [],
    incidents: [],
    changes: [],
    offers: [],
  };
  return {
    ...{ self, version, at, cluster: self, headline },
    isWell: false,
    seesAll: false,
    worst: "warn",
    ...lists,
    ...rest,
  };
}

/** The links of this node, with their measurements, and those of the DC, with their state only. */
function linkRows({ self, peers }: PageSource, { dc, nodes }: StatusReport): HeardLinks[] {
  const own = peers.map(({ node, ...heard }) => ({ from: self, to: node, ...heard }));
  if (dc === null || dc === self) return own;
  const others = nodes.filter(({ name, links }) => name !== dc && links.length > 0);
  return [...own, ...others.map(({ name, links }) => ({ from: dc, to: name, links }))];
}

/** The services and their servers, worded as in `paceline server list`. */
function serviceRows({ services = [] }: StatusReport): object[] {
  return services.map((service) => ({
    ...{ name: service.name, listen: listenText(service), node: service.node },
    isWell: hasQuorum(service) && service.node !== null,
    servers: service.servers.map((server) => ({
      ...{ name: server.name, state: server.state, words: serverWords(server) },
      ...{ detail: server.detail, since: server.since },
    })),
  }));
}

function heldName(row: ResourceReport): string {
  return row.role === "Promoted" ? `${row.id} (promoted)` : row.id;
}

function shownIncident({ entries, ...incident }: Incident): object {
  return {
    ...incident,
    entries: entries.map((each) => ({
      at: each.at,
      phase: shownPhase(each),
      message: each.message,
    })),
  };
}

/** The sentences of `paceline explain` about the placement of a resource. */
export function explanationLines({ placements }: ExplainReport, report: StatusReport): string[] {
  const stateOf = (name: string): string | undefined =>
    stateWords(report.nodes.find((node) => node.name === name));
  return placements.flatMap((placement) => placementWords(placement, stateOf, undefined));
}
