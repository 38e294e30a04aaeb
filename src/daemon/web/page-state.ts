import type { WallTime } from "../../core/units.ts";
import { nodeDetail } from "../../health/node-problems.ts";
import { findProblems, isHealthy } from "../../health/problems.ts";
import { isGone } from "../../health/report-facts.ts";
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
import { replicationNotes } from "../../views/status/replication-text.ts";
import { isStoppedOnPurpose, isUnconfirmed, shownRole } from "../../views/status/resource-view.ts";
import { listenText, serverWords } from "../../views/status/service-view.ts";
import { clusterFacts, forecastLines, summaryLine } from "../../views/status/status-view.ts";

export interface PageSource extends Observed {
  /** False if the last query failed, as during an election; `report` is then the previous one. */
  readonly isAnswered: boolean;
  readonly timeline: readonly TimelineEntry[];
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
  const resources = report.resources.filter((row) => !isGone(row) && !isStoppedOnPurpose(row));
  const links = linkRows(source, report);
  const ends = linkEnds(source.places, links);
  return {
    ...{ self, version: source.version, at },
    ...{ cluster: report.cluster, headline: summaryLine(aged, problems) },
    // An isolated node knows only its own resources.
    seesAll: clusterWideReport(source)?.resources.some(isUnconfirmed) === false,
    isWell: isHealthy(problems),
    worst: problems[0]?.severity ?? "info",
    facts: [`seen by ${self}`, ...clusterFacts(report), ...forecastLines(report, problems)],
    problems: problems.map(({ code, severity, text, help }) => ({ code, severity, text, help })),
    nodes: report.nodes.map((node) => ({
      ...{ name: node.name, state: node.state, role: node.role, isDc: node.isDc },
      detail: nodeDetail(node),
      isUnreachable: isUnreachable(node) || node.state === "unclean",
      ...(node.mayStillRun && { mayStillRun: node.mayStillRun }),
      links: ends.get(node.name) ?? [],
      resources: resources.filter(({ nodes }) => nodes.includes(node.name)).map(shownResource),
    })),
    nowhere: resources.filter(({ nodes }) => nodes.length === 0).map(shownResource),
    addresses: addressRows(source, report),
    services: serviceRows(report),
    links,
    resources: resources.map((row) => ({ id: row.id, role: shownRole(row), nodes: row.nodes })),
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
  const lists = { problems: [], nodes: [], nowhere: [], addresses: [], services: [] };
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

function shownResource(row: ResourceReport): object {
  const { id, group, failed, blocked } = row;
  const since = isUnconfirmed(row) ? null : row.since;
  const shown = { id, role: shownRole(row), since, group, isBad: failed || blocked !== null };
  const replication = replicationNotes(row).join(", ");
  return replication === "" ? shown : { ...shown, replication };
}

function addressRows({ addresses }: PageSource, report: StatusReport): object[] {
  return addresses.flatMap(({ id, address }) =>
    report.resources
      .filter((row) => row.resource === id)
      .map(({ id: resource, nodes: last, since, mayRunOn = [] }) => {
        const nodes = last.filter((node) => !mayRunOn.includes(node));
        return { address, resource, nodes, since: nodes.length === 0 ? null : since };
      }),
  );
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
