import { leftActive, openFencing } from "../../cib/away-nodes.ts";
import { isIdleWitness } from "../../cib/draining-witnesses.ts";
import { applyOverrides } from "../../cib/override-policy.ts";
import { oneLine } from "../../core/listed-text.ts";
import { isTrue } from "../../core/written-boolean.ts";
import { powerLevels } from "../../fencing/device-use.ts";
import { warning } from "../../health/warning.ts";
import { tracesIn } from "../../model/cluster/agent-trace.ts";
import { checkFaultName } from "../../model/cluster/check-fault.ts";
import { isServerOverride, type Override } from "../../model/cluster/cib.ts";
import { writtenNodeId } from "../../model/definition/node-ids.ts";
import { isTargeted } from "../../model/definition/node-sites.ts";
import { serverIds } from "../../model/definition/service-definition.ts";
import type { NodeReason } from "../../model/reports/status-codes.ts";
import type {
  ListedOverride,
  NodeReport,
  NodeState,
  StatusReport,
  StatusWarning,
} from "../../model/reports/status-report.ts";
import { distrustWords, nodeWords } from "../../model/text/status-words.ts";
import { awaitedTickets } from "../../policy/resource-ties.ts";
import { hasStartupFencing, stopsAllResources } from "../settings/cluster-properties.ts";
import { ticketsKnown } from "../state/collected-status.ts";
import { failuresOf } from "../state/failure-reports.ts";
import { agentWarnings, withReplication } from "./agent-reports.ts";
import { interfaceWarnings } from "./interface-warnings.ts";
import type { ReportSource } from "./report-source.ts";
import { resourceReports } from "./resource-reports.ts";
import { serviceReports } from "./service-reports.ts";
import { watchWarnings } from "./watch-warnings.ts";

/** Builds the DC's full report or, without a DC, a node's report of itself. */
export function buildReport(source: ReportSource): StatusReport {
  const { cib, definition } = source;
  const nodes = definition.nodes.map((node) => nodeReport(source, node.name));
  const traces = tracesIn(cib.attributes, source.wall);
  const stateOf = (name: string) => nodes.find((node) => node.name === name)?.state;
  const tickets = awaitedTickets(definition.policy, cib.tickets);
  const resources = resourceReports({ ...source, stateOf }).map((row) => {
    const awaitsTicket = tickets.get(row.resource);
    return withReplication(source, awaitsTicket === undefined ? row : { ...row, awaitsTicket });
  });
  const services = serviceReports(source, (id) => {
    return resources.find(({ resource, role }) => resource === id && role !== "Stopped")?.nodes[0];
  });
  return {
    cluster: definition.cluster,
    node: source.self,
    dc: source.dc,
    acting: source.acting,
    term: source.term,
    version: source.version,
    at: source.wall,
    ageMs: 0,
    ...(source.collected === undefined ? { isOwnView: true } : {}),
    definition:
      cib.definition === undefined
        ? null
        : {
            version: cib.definition.version,
            author: cib.definition.author,
            at: cib.definition.at,
            behind: source.behind,
            // The daemon of the answering node checks its file and sets this.
            localFileDiffers: false,
          },
    quorum: source.quorum,
    nodes,
    resources,
    overrides: overrideReports(source),
    ...(traces.length === 0 ? {} : { traces }),
    tickets: ticketsKnown(cib, definition.policy),
    transition: source.transition,
    failures: failuresOf(source),
    fencing: source.fencing,
    checks: checkReports(source),
    ...(services.length === 0 ? {} : { services }),
    warnings: warningsOf(source, agentWarnings(source, resources)),
  };
}

function nodeReport(source: ReportSource, name: string): NodeReport {
  const settings = source.definition.nodes.find((node) => node.name === name);
  const attributes: Record<string, string> = {};
  const policyNode = source.definition.policy.nodes.find((node) => node.name === name);
  for (const set of policyNode?.attributes ?? []) {
    for (const [key, value] of set.values) attributes[key] ??= value;
  }
  // Agents such as PAF keep their promotion scores in permanent attributes, and a hand-over can bring modes there.
  for (const each of source.cib.attributes ?? []) {
    const isShown = each.name.startsWith("master-") || MODES.some((mode) => mode === each.name);
    if (each.node === name && isShown) attributes[each.name] = each.value;
  }
  Object.assign(attributes, source.collected?.get(name)?.attributes, source.attributes(name));
  const { state, why } = nodeState(source, name, attributes);
  const id = writtenNodeId(source.policy, name);
  const features = source.members.has(name) ? source.collected?.get(name)?.features : undefined;
  const mayStillRun = source.mayStillRun?.(name) ?? [];
  return {
    name,
    state,
    detail: why === undefined ? null : (nodeWords(why) ?? null),
    ...(why === undefined ? {} : { why }),
    role: settings?.role ?? "full",
    votes: settings?.votes ?? 0,
    ...(settings?.site !== undefined && { site: settings.site }),
    ...(id !== undefined && { id }),
    isDc: source.dc === name,
    incarnation: source.members.get(name) ?? null,
    version: source.members.has(name) ? source.version : null,
    links: source.links.get(name) ?? [],
    attributes,
    ...(features === undefined ? {} : { features }),
    ...(mayStillRun.length > 0 && { mayStillRun }),
  };
}

function nodeState(
  source: ReportSource,
  name: string,
  attributes: Readonly<Record<string, string>>,
): { state: NodeState; why?: NodeReason } {
  const awaited = source.awaited.get(name);
  if (awaited !== undefined) {
    const leftMs = Math.max(0, awaited.until - source.now);
    return { state: "pending", why: { code: "RESTARTING", leftMs } };
  }
  if (!source.members.has(name)) return absentState(source, name);
  if (source.dc !== null && openFencing(source.cib.fencing, name) !== undefined)
    return { state: "pending", why: { code: "COUNTED_OFF" } };
  const settings = source.definition.nodes.find((node) => node.name === name);
  const site = settings?.role === "full" ? settings.site : undefined;
  const override = source.cib.overrides.find(
    (entry) =>
      isTargeted(entry.target, { name, site }) &&
      (entry.kind === "standby" || entry.kind === "maintenance") &&
      (entry.expires === undefined || entry.expires > source.wall),
  );
  if (override !== undefined) {
    return {
      state: override.kind === "standby" ? "standby" : "maintenance",
      why: overrideReason(override),
    };
  }
  const distrust = source.distrust(name);
  if (distrust !== undefined) {
    const detail = distrustWords(distrust) ?? "";
    return { state: "standby", why: { code: "UNTRUSTED", detail, why: distrust } };
  }
  if (source.collected?.isLeaving(name)) return { state: "standby", why: { code: "LEAVING" } };
  if (source.collected?.get(name) === undefined && source.collected !== undefined) {
    return { state: "pending", why: { code: "NO_STATUS" } };
  }
  const mode = MODES.find((each) => isTrue(attributes[each]));
  if (mode !== undefined) return { state: mode, why: { code: "ATTRIBUTE", name: mode } };
  return source.plan?.failedNodes?.includes(name)
    ? { state: "standby", why: { code: "ON_FAIL" } }
    : { state: "online" };
}

/** Overrides whose target is no longer defined are marked as stale, and kept until an operator removes them. */
function overrideReports({ cib, definition, wall }: ReportSource): readonly ListedOverride[] {
  if (cib.overrides.length === 0) return cib.overrides;
  const { stale } = applyOverrides(definition.policy, cib.overrides, wall);
  const servers = new Set(serverIds(definition));
  const isGone = ({ kind, target }: Override) => isServerOverride(kind) && !servers.has(target);
  const ids = new Set([...stale, ...cib.overrides.filter(isGone)].map(({ id }) => id));
  return cib.overrides.map((each) => (ids.has(each.id) ? { ...each, isStale: true } : each));
}

/** The state of a non-member, according to how it left or whether it was ever seen. */
function absentState(source: ReportSource, name: string): { state: NodeState; why: NodeReason } {
  const { collected, dc, cib, definition } = source;
  const { contact, isBack } = source.contact(name);
  const departure = collected?.departure(name);
  if (isBack && (departure === "left" || departure === "fenced")) {
    return { state: "offline", why: { code: "NOT_JOINED", contact } };
  }
  switch (departure) {
    case "left": {
      const isNew = cib.departures?.some((left) => left.node === name && left.incarnation === 0);
      if (isNew === true) return { state: "offline", why: { code: "NEW" } };
      const active = leftActive(cib, name).map(({ resource }) => resource);
      return { state: "offline", why: { code: "LEFT", ...(active.length > 0 && { active }) } };
    }
    case "fenced": {
      const hasPowerDevice = powerLevels(definition.fencing, name).length > 0;
      const isConfirmed = openFencing(cib.fencing, name)?.outcome === "confirmed-by-operator";
      const facts = {
        ...(hasPowerDevice && { hasPowerDevice }),
        ...(isConfirmed && { isConfirmed }),
      };
      return { state: "offline", why: { code: "FENCED", ...facts } };
    }
    case "lost": {
      const mayRun = definition.choices.fencingEnabled;
      return { state: mayRun ? "unclean" : "offline", why: { code: "LOST", mayRun, contact } };
    }
    case undefined: {
      if (dc === null) return { state: "offline", why: { code: "UNHEARD", contact } };
      const state = isFencedIfUnseen(source, name) ? "unclean" : "offline";
      return { state, why: { code: "UNSEEN", contact } };
    }
  }
}

/** A witness runs nothing and is not fenced, unless it is still draining. */
function isFencedIfUnseen({ cib, definition, plan }: ReportSource, name: string): boolean {
  return (
    definition.choices.fencingEnabled &&
    hasStartupFencing(definition.policy, plan) &&
    !isIdleWitness(cib, definition, name)
  );
}

/** Set by the definition's attributes of the node, or by an agent. */
const MODES = ["standby", "maintenance"] as const;

/** The result of every check on every member, read from the check's attribute. */
function checkReports(source: ReportSource): StatusReport["checks"] {
  const nodes = source.definition.nodes.filter((node) => node.role !== "witness");
  return source.definition.checks.flatMap((check) =>
    nodes.flatMap((node) => {
      const attributes = source.collected?.get(node.name)?.attributes;
      const value = attributes?.[check.attribute];
      if (value === undefined) return [];
      const full = ("targets" in check ? check.targets.length : 1) * check.weight;
      const ok = Number(value) >= full;
      const detail = ok ? null : (attributes?.[checkFaultName(check.name)] ?? null);
      return [{ name: check.name, node: node.name, ok, value, detail }];
    }),
  );
}

function overrideReason({ author, reason, expires }: Override): NodeReason {
  return {
    code: "OVERRIDE",
    author,
    ...(reason === undefined ? {} : { reason }),
    ...(expires === undefined ? {} : { expires }),
  };
}

function warningsOf(source: ReportSource, ofAgents: readonly StatusWarning[]): StatusWarning[] {
  const advice = source.definition.advice.map((entry) => ({
    code: entry.code,
    severity: entry.severity === "error" ? ("error" as const) : ("warn" as const),
    message: entry.message,
    hint: entry.hint === undefined ? null : oneLine(entry.hint),
  }));
  const notices = (source.plan?.notices ?? []).map((entry) => ({
    code: entry.code,
    severity: entry.level,
    message: entry.message,
    hint: null,
    ...(entry.node === undefined ? {} : { node: entry.node }),
    ...(entry.resource === undefined ? {} : { resource: entry.resource }),
  }));
  const stop = stopsAllResources(source.policy, source.plan) ? [warning("ALL_STOPPED", {})] : [];
  const rank = { error: 0, warn: 1, info: 2 };
  return [
    ...stop,
    ...source.warnings,
    ...interfaceWarnings(source),
    ...watchWarnings(source.cib, source.wall),
    ...ofAgents,
    ...advice,
    ...notices,
  ].sort((a, b) => rank[a.severity] - rank[b.severity]);
}
