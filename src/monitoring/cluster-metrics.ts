import type { NodeState, StatusReport } from "../model/reports/status-report.ts";
import { isUnknown } from "../model/text/status-words.ts";
import { counter, gauge, type Metric, sample, single } from "./metric.ts";
import { clusterWideReport, healthProblems, type Observed } from "./observed.ts";
import { replicationMetrics } from "./replication-metrics.ts";
import { serviceMetrics } from "./service-metrics.ts";

/**
 * All metrics except the event counters. Node and resource metrics are omitted when the DC's data
 * is stale, because old values could look healthy.
 */
export function clusterMetrics(observed: Observed): Metric[] {
  const { report, self, version, ageMs = Number.POSITIVE_INFINITY } = observed;
  const whole = clusterWideReport(observed);
  return [
    gauge("info", "The answering daemon.", [sample({ node: self, version }, 1)]),
    gauge(
      "healthy",
      "1: this node is a working member of a working cluster, as in /healthz.",
      single(healthProblems(observed).length === 0),
    ),
    gauge(
      "data_age_seconds",
      "Time since this node received the cluster's status from the DC; +Inf: never.",
      single(ageMs / 1_000),
    ),
    ...peerMetrics(observed),
    ...(report === undefined ? [] : quorumMetrics(report)),
    ...(whole === undefined ? [] : wholeMetrics(whole)),
  ];
}

/** Link quality as measured by this node, independent of the DC. */
function peerMetrics({ peers }: Observed): Metric[] {
  const of = (pick: (peer: Observed["peers"][number]) => number | undefined) =>
    peers.flatMap((peer) => {
      const value = pick(peer);
      return value === undefined ? [] : [sample({ peer: peer.node }, value)];
    });
  const links = peers.flatMap(({ node, links: all }) =>
    all.map(({ link, up }) => sample({ peer: node, link: String(link) }, up)),
  );
  return [
    gauge("link_up", "1: this node hears the peer on that link.", links),
    gauge(
      "peer_round_trip_seconds",
      "The shortest of the last round trips to the peer.",
      of(({ roundTripMs }) => (roundTripMs === undefined ? undefined : roundTripMs / 1_000)),
    ),
    gauge(
      "peer_loss_ratio",
      "Share of the peer's advertisements that were lost recently, from 0 to 1.",
      of(({ lossShare }) => lossShare),
    ),
    gauge(
      "peer_jitter_seconds",
      "The longest recent delay of an advertisement from the peer.",
      of(({ latenessMs }) => (latenessMs === undefined ? undefined : latenessMs / 1_000)),
    ),
  ];
}

function quorumMetrics({ quorum, dc, term, definition }: StatusReport): Metric[] {
  return [
    gauge("quorate", "1: this side has quorum.", single(quorum.quorate)),
    gauge("votes", "Votes that this side has.", single(quorum.votes)),
    gauge("votes_expected", "Votes of all nodes.", single(quorum.expected)),
    gauge("votes_needed", "Votes needed for quorum.", single(quorum.needed)),
    gauge("dc", "The node that is the DC.", dc === null ? [] : [sample({ node: dc }, 1)]),
    counter(
      "elections",
      "Elections of a DC since the cluster was founded (the term).",
      single(term),
    ),
    gauge("definition_version", "The definition in force.", single(definition?.version)),
    gauge(
      "tie_breaker_up",
      "1: the tie-breaker responds.",
      single(quorum.tieBreaker === null ? null : quorum.tieBreaker.state === "ok"),
    ),
  ];
}

const STATES: readonly NodeState[] = [
  "online",
  "standby",
  "maintenance",
  "pending",
  "offline",
  "unclean",
];

function wholeMetrics(report: StatusReport): Metric[] {
  const { nodes, checks, definition, transition, warnings } = report;
  const states = nodes.flatMap(({ name, state }) =>
    STATES.map((each) => sample({ node: name, state: each }, each === state)),
  );
  const codes = new Map<string, number>();
  for (const { code, severity } of warnings) {
    const key = `${severity} ${code}`;
    codes.set(key, (codes.get(key) ?? 0) + 1);
  }
  const warned = [...codes].map(([key, count]) => {
    const [severity = "", code = ""] = key.split(" ");
    return sample({ code, severity }, count);
  });
  return [
    gauge("node_state", "1 for the state that the node is in.", states),
    ...resourceMetrics(report),
    ...replicationMetrics(report),
    ...serviceMetrics(report),
    ...fencingMetrics(report),
    gauge(
      "check_ok",
      "1: the check passes on that node.",
      checks.map(({ name, node, ok }) => sample({ check: name, node }, ok)),
    ),
    gauge(
      "definition_nodes_behind",
      "Nodes that do not run the definition in force yet.",
      single(definition?.behind.length),
    ),
    gauge(
      "transition_running",
      "1: changes are under way.",
      single(transition.state === "running"),
    ),
    gauge("warnings", "The number of warnings in `paceline status`, by code.", warned),
  ];
}

function resourceMetrics({ resources }: StatusReport): Metric[] {
  const known = resources.filter(({ orphan, nodes }) => !orphan || nodes.length > 0);
  const flag = (is: (row: (typeof known)[number]) => boolean) =>
    known.map((row) => sample({ resource: row.id }, is(row)));
  return [
    gauge(
      "resource_active",
      "The resource is active on that node, in that role.",
      known.flatMap(({ id, role, nodes }) =>
        nodes.map((node) => sample({ resource: id, node, role }, 1)),
      ),
    ),
    gauge(
      "resource_down",
      "1: the resource should be running but is not. Absent while its state is unknown.",
      known
        .filter((row) => !isUnknown(row))
        .map(({ id, role, stoppedReason }) =>
          sample({ resource: id }, role === "Stopped" && stoppedReason !== null),
        ),
    ),
    gauge(
      "resource_failed",
      "1: the resource's last operation failed.",
      flag(({ failed }) => failed),
    ),
    gauge(
      "resource_blocked",
      "1: the resource is blocked until an operator intervenes.",
      flag(({ blocked }) => blocked !== null),
    ),
    gauge(
      "resource_managed",
      "0: the resource is unmanaged, so the cluster neither starts nor stops it.",
      flag(({ managed }) => managed),
    ),
    gauge(
      "resource_failures",
      "The resource's failcount on that node; 1000000 is INFINITY.",
      known.flatMap(({ id, failcounts }) =>
        failcounts.map(({ node, count }) => sample({ resource: id, node }, count)),
      ),
    ),
    gauge(
      "expected_failover_seconds",
      "The expected outage if the resource fails or its node is lost, from measured times.",
      known.flatMap(({ id, failover: { nodeLost, failed } = {} }) => [
        ...(nodeLost ? [sample({ resource: id, cause: "node-lost" }, nodeLost.ms / 1_000)] : []),
        ...(failed ? [sample({ resource: id, cause: "failed" }, failed.ms / 1_000)] : []),
      ]),
    ),
    gauge(
      "resource_drill_timestamp_seconds",
      "When the resource was last part of a drill.",
      known.flatMap(({ id, lastDrill }) =>
        lastDrill === undefined
          ? []
          : [sample({ resource: id, outcome: lastDrill.outcome }, lastDrill.at / 1_000)],
      ),
    ),
    gauge(
      "resource_role_timestamp_seconds",
      "When the resource entered its current role.",
      known.flatMap(({ id, since }) =>
        since === null ? [] : [sample({ resource: id }, since / 1_000)],
      ),
    ),
  ];
}

function fencingMetrics({ fencing }: StatusReport): Metric[] {
  const checked = fencing.devices.flatMap(({ name, lastCheck }) =>
    lastCheck === null ? [] : [{ name, ...lastCheck }],
  );
  const pending = fencing.history.filter(({ outcome }) => outcome === "pending");
  return [
    gauge("fencing_enabled", "1: fencing is enabled.", single(fencing.enabled)),
    gauge(
      "fencing_pending",
      "Fencing actions that are running or waiting.",
      single(pending.length),
    ),
    gauge(
      "fencing_held",
      "1: fencing is held back, because a node was fenced too often.",
      single(fencing.held !== null),
    ),
    gauge(
      "fencing_device_ok",
      "1: the device answered its last check.",
      checked.map(({ name, ok }) => sample({ device: name }, ok)),
    ),
    gauge(
      "fencing_device_check_timestamp_seconds",
      "When the device was last checked.",
      checked.map(({ name, at }) => sample({ device: name }, at / 1_000)),
    ),
  ];
}
