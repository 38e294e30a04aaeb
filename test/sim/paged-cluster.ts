import { expect } from "vitest";
import { IncidentBoundaries } from "../../src/daemon/alerts/incident-boundaries.ts";
import { findProblems } from "../../src/health/problems.ts";
import type { Override } from "../../src/model/cluster/cib.ts";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { availabilityReport } from "../../src/monitoring/availability.ts";
import type { NodeLayer } from "./composed-daemon.ts";
import { asked, profileOf, smallCluster, statusOf } from "./small-cluster.ts";

/** A cluster with the messages of an alert with `on: incidents`. Its daemons are not started yet. */
export function pagedCluster(
  nodes: number,
  define: (names: readonly string[]) => string,
  seed = 3,
) {
  const pages: TimelineEntry[] = [];
  const wrap = (node: NodeLayer): NodeLayer => {
    const boundaries = new IncidentBoundaries();
    const step = node.step.bind(node);
    node.step = (now, input) => {
      const outputs = step(now, input);
      for (const each of outputs)
        if (each.kind === "timeline") pages.push(...boundaries.after(each.entry));
      return outputs;
    };
    return node;
  };
  const { cluster } = smallCluster(seed, profileOf("calm", nodes), define, { wrap });
  for (const host of cluster.hosts) host.clock.jump(cluster.hosts[0]!.wall() - host.wall());
  const timeline = () =>
    (asked(cluster, { method: "timeline", limit: 10_000 }) as { result: TimelineEntry[] }).result;
  const report = () => availabilityReport(statusOf(cluster), timeline(), 0);
  return {
    cluster,
    pages,
    report,
    /** `fault`, `open` (at rest with a problem) or `resolved`, for each message. */
    turns: () =>
      pages.map(({ phase, left }) => (phase !== "stable" ? "fault" : left ? "open" : "resolved")),
    row: (id: string) => report().resources.find(({ resource }) => resource === id)!,
    codes: () => findProblems(statusOf(cluster)).map(({ code }) => code),
    setAttribute(node: string, name: string, value?: string): void {
      const change =
        value === undefined ? ({ action: "delete" } as const) : ({ action: "set", value } as const);
      cluster
        .host(node)
        .request({ method: "attribute", scope: "transient", name, ...change }, () => undefined);
      cluster.runFor(1_000);
    },
    override(kind: Override["kind"], target: string, node?: string): void {
      const override = {
        id: [kind, target, node ?? []].flat().join(":"),
        kind,
        target,
        author: "ann",
        ...(node && { node }),
      };
      expect(asked(cluster, { method: "override-set", override })).toMatchObject({ ok: true });
      cluster.runFor(3_000);
    },
  };
}
