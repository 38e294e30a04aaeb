import { FEATURES } from "../../src/model/cluster/feature.ts";
import type { ResourceReport, StatusReport } from "../../src/model/reports/status-report.ts";

const AT = 1_800_000_000_000;

/** Two nodes that are well; `changes` is what a test is about. */
export function sampleReport(changes: Partial<StatusReport> = {}): StatusReport {
  const known = { incarnation: 1, version: "1", links: [], features: FEATURES };
  const node = { detail: null, role: "full", votes: 1, ...known };
  return {
    ...{ cluster: "shop", node: "n1", dc: "n1", acting: null, term: 3, version: "1" },
    ...{ at: AT, ageMs: 0 },
    definition: { version: 7, author: "ops", at: AT, behind: [], localFileDiffers: false },
    quorum: {
      ...{ quorate: true, votes: 2, expected: 2, needed: 2, options: [], waitingFor: null },
      ...{ policy: "stop", tieBreaker: null },
    },
    nodes: [
      { ...node, name: "n1", state: "online", role: "full", isDc: true, attributes: {} },
      { ...node, name: "n2", state: "online", role: "full", isDc: false, attributes: {} },
    ],
    resources: [sampleResource()],
    overrides: [],
    transition: {
      ...{ state: "idle", id: 1, startedAt: null, done: 1, total: 1, running: [] },
      waitingFor: null,
    },
    failures: [],
    fencing: { enabled: true, devices: [], history: [], held: null },
    checks: [],
    warnings: [],
    ...changes,
  };
}

export function sampleResource(changes: Partial<ResourceReport> = {}): ResourceReport {
  return {
    ...{ id: "vip", resource: "vip", agent: "ocf:paceline:vip", role: "Started", nodes: ["n1"] },
    ...{ managed: true, failed: false, orphan: false, group: null, clone: null },
    ...{ promotable: false, targetRole: null, blocked: null, stoppedReason: null, pending: null },
    ...{ failcounts: [], since: AT - 60_000 },
    ...changes,
  };
}
