import type { Millis } from "../core/units.ts";
import { warning } from "../health/warning.ts";
import type { NodeReport, StatusReport, StatusWarning } from "../model/reports/status-report.ts";
import { TIMELINE_KEPT } from "../model/reports/timeline-retention.ts";
import { nodeWords } from "../model/text/status-words.ts";
import { quickness } from "../policy/quick-resources.ts";
import { isDc } from "./contracts/node-facts.ts";
import { isSpared, lostAt } from "./grace/silences.ts";
import type { NodeParts } from "./node-parts.ts";
import { isResponsibleFor } from "./silence/grace-parts.ts";

/** Status warns for an hour of an interruption that used this share of the grace period. */
const CLOSE_SHARE = 0.75;
const WARNS_FOR_MS: Millis = 3_600_000;

/** Adds the time that each silent node has left, and why each resource would wait for it. */
export function withGrace(parts: NodeParts, report: StatusReport): StatusReport {
  const { graceMs, waiting } = quickness(parts.node.definition);
  const resources = report.resources.map((row) => {
    const why = waiting.get(row.resource)?.why;
    return graceMs === 0
      ? row
      : { ...row, grace: why === undefined ? { ms: 0 } : { ms: graceMs, why } };
  });
  return { ...report, resources, nodes: report.nodes.map((row) => withSilence(parts, row)) };
}

function withSilence(parts: NodeParts, row: NodeReport): NodeReport {
  const { node, grace } = parts;
  const silence = grace.silences.get(row.name);
  if (row.why?.code !== "LOST") return row;
  if (!isResponsibleFor(parts, row.name)) {
    if (grace.ownUntil(node) === undefined) return row;
    const why = { ...row.why, isOwnGrace: true } as const;
    return { ...row, why, detail: nodeWords(why) ?? null };
  }
  if (!isSpared(node, silence)) return row;
  const silentMs = Math.round(node.now - silence!.since);
  const why = {
    ...row.why,
    grace: { silentMs, leftMs: Math.round(lostAt(node, silence) - node.now) },
  };
  return { ...row, why, detail: nodeWords(why) ?? null };
}

export function graceWarnings({ node, grace }: NodeParts): StatusWarning[] {
  const { graceMs } = quickness(node.definition);
  if (graceMs === 0 || !isDc(node)) return [];
  const found: StatusWarning[] = grace.flapping
    .unresolved(node)
    .map((excess) => warning("NODE_FLAPPING", excess, { node: excess.node }));
  const nodes = grace.agreement.lagging(node);
  if (nodes.length > 0) found.push(warning("GRACE_NOT_IN_FORCE", { nodes }));
  const [longest] = node.incidents.timeline
    .last(TIMELINE_KEPT)
    .flatMap(({ at, fact }) =>
      fact?.code === "INTERRUPTION" && at > node.wall() - WARNS_FOR_MS ? [fact] : [],
    )
    .sort((a, b) => b.ms - a.ms);
  if (longest !== undefined && longest.ms >= CLOSE_SHARE * graceMs) {
    const { node: name, ms } = longest;
    found.push(warning("GRACE_NEARLY_OVER", { node: name, ms, graceMs }, { node: name }));
  }
  return found;
}
