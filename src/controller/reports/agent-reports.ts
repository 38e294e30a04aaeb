import { warning } from "../../health/warning.ts";
import { readAgentMessages } from "../../model/agents/agent-message.ts";
import { readReplication, reportAttribute } from "../../model/agents/agent-report.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { canTakeOver, isSteadyReplica } from "../../model/reports/replica-state.ts";
import type { ResourceReport, StatusWarning } from "../../model/reports/status-report.ts";
import type { ReportSource } from "./report-source.ts";

type Source = Pick<ReportSource, "collected" | "members" | "policy" | "definition">;

/** Adds the replication state that the agent reports for an active instance. */
export function withReplication(source: Source, row: ResourceReport): ResourceReport {
  const [node] = row.nodes;
  if (node === undefined || !source.members.has(node)) return row;
  const text =
    source.collected?.get(node)?.attributes[reportAttribute("replication", row.resource)];
  return text === undefined ? row : { ...row, replication: readReplication(text) };
}

/** The agents' own messages, and the problems that follow from their replication states. */
export function agentWarnings(source: Source, rows: readonly ResourceReport[]): StatusWarning[] {
  const defined = new Set(rows.filter(({ orphan }) => !orphan).map(({ resource }) => resource));
  const replicated = new Set(rows.flatMap((row) => (row.replication ? [row.resource] : [])));
  return [
    ...[...source.members.keys()].sort().flatMap((node) => messagesOn(source, node, defined)),
    ...[...replicated].flatMap((id) => {
      const instances = rows.filter(({ resource }) => resource === id);
      return replicationProblems(source, instances);
    }),
  ];
}

const MESSAGES = [
  { prefix: reportAttribute("problem", ""), severity: "error" },
  { prefix: reportAttribute("warning", ""), severity: "warn" },
] as const;

function messagesOn(source: Source, node: string, defined: ReadonlySet<string>): StatusWarning[] {
  return Object.entries(source.collected?.get(node)?.attributes ?? {}).flatMap(([name, value]) => {
    const kind = MESSAGES.find(({ prefix }) => name.startsWith(prefix));
    const about = { node, resource: name.slice(kind?.prefix.length) };
    if (kind === undefined || !defined.has(about.resource)) return [];
    return readAgentMessages(value).map((parts) => ({
      ...warning("AGENT_MESSAGE", { ...about, ...parts }, { ...about, severity: kind.severity }),
      ...(parts.reason !== undefined && { reason: parts.reason }),
    }));
  });
}

/** A missing primary is reported elsewhere, and explains why no replica follows. */
function replicationProblems(source: Source, rows: readonly ResourceReport[]): StatusWarning[] {
  const [primary, another] = rows.filter(({ role }) => role === "Promoted");
  if (primary === undefined) return [];
  const { resource } = primary;
  const found = rows.filter(isSteadyReplica).flatMap(({ nodes: [node = ""], replication }) => {
    const state = replication?.state;
    if (state === undefined || ["following", "catching-up", "copying"].includes(state)) return [];
    return warning("REPLICA_NOT_FOLLOWING", { resource, node, state }, { resource, node });
  });
  const dataNodes = source.definition.nodes.filter(({ role }) => role !== "witness");
  const needsSuccessor = another === undefined && Math.min(rows.length, dataNodes.length) > 1;
  if (!needsSuccessor || rows.some((row) => canTakeOver(row) && !isBanned(source, row))) {
    return found;
  }
  const replicas = rows
    .filter(({ role }) => role === "Unpromoted")
    .map((row) => ({
      node: row.nodes[0] ?? "",
      ...(isSteadyReplica(row) && row.replication && { state: row.replication.state }),
      isBanned: isBanned(source, row),
    }));
  const { replication } = primary;
  const writesAlone = replicas.length === 0 && replication !== undefined && !replication.commits;
  const values = {
    resource,
    primary: primary.nodes[0] ?? "",
    replicas,
    ...(writesAlone && { writesAlone }),
  };
  return [...found, warning("NO_TAKEOVER", values, { resource })];
}

/** Whether a constraint or an override names the replica's node to keep the promoted role off it. */
function isBanned({ policy }: Source, { clone, nodes }: ResourceReport): boolean {
  return policy.constraints.some(
    (each) =>
      each.kind === "location" &&
      each.resource === clone &&
      each.node === nodes[0] &&
      each.role === "Promoted" &&
      each.score === -INFINITY_SCORE,
  );
}
