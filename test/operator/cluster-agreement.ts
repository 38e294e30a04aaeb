import { isDeepStrictEqual } from "node:util";
import { findProblems } from "../../src/health/problems.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import type { ObservedSettings } from "./change-journal.ts";
import type { Site, Steps } from "./site.ts";

const MEMBER_STATES: readonly string[] = ["online", "standby", "maintenance"];

/** Whether the report shows an idle DC, exactly these members, and no node in doubt. */
export function hasSettled(report: StatusReport, members: readonly string[]): boolean {
  return (
    report.dc !== null &&
    report.transition.state === "idle" &&
    report.nodes.every(({ name, state }) =>
      members.includes(name) ? MEMBER_STATES.includes(state) : state === "offline",
    )
  );
}

/** Returns the settings if all nodes form one settled cluster, or else the reason why they do not. */
export function* agreedSettings(site: Site): Steps<ObservedSettings | string> {
  const views = [];
  for (const name of site.names) {
    const report = yield* site.status(name);
    const text = yield* site.definition(name);
    if (report === undefined || text === undefined) return `${name} does not answer`;
    const { dc, term, quorum, overrides } = report;
    if (quorum.votes < site.names.length) {
      return `${name} counts ${quorum.votes} of ${quorum.expected} votes`;
    }
    if (!hasSettled(report, site.names)) return `${name} has not settled`;
    const ids = overrides.filter(({ kind }) => kind !== "start").map(({ id }) => [id, "set"]);
    const revision = /^# revision (\d+)/.exec(text)?.[1] ?? "none";
    views.push({ dc, term, settings: { ...Object.fromEntries(ids), revision } });
  }
  const first = views[0]!;
  const agree = views.every((view) => isDeepStrictEqual(view, first));
  return agree ? first.settings : `the nodes disagree: ${JSON.stringify(views)}`;
}

/** Describes a service that does not run exactly once, or an error in a node's status. */
export function* findServiceTrouble(site: Site): Steps<string | undefined> {
  for (const resource of ["replica", "db", "job"]) {
    const writers = site.writersOf(resource);
    if (writers.length !== 1) return `${resource} writes on ${writers.join(", ") || "no node"}`;
  }
  for (const name of site.names) {
    const report = yield* site.status(name);
    if (report === undefined) return `${name} does not answer`;
    const error = findProblems(report).find(({ severity }) => severity === "error");
    if (error !== undefined) return `${name} reports: ${error.text}`;
  }
  return undefined;
}
