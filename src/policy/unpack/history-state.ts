import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import type { Node, Resource } from "../state/entities.ts";
import type { OperationConfig } from "../state/history-entries.ts";
import type { WorkingSet } from "../state/working-set.ts";
import type { Digests } from "./digests.ts";
import type { HistoryIndex } from "./history-index.ts";
import type { OperationConfigs } from "./operation-config.ts";
import type { Failcounts } from "./recorded-failcounts.ts";

/** The shared services for interpreting histories. */
export interface HistoryTools {
  readonly ws: WorkingSet;
  readonly index: HistoryIndex;
  readonly digests: Digests;
  readonly failcounts: Failcounts;
  readonly configs: OperationConfigs;
}

/** The interpretation of one resource's history on one node, result by result, oldest first. */
export interface HistoryState {
  readonly resource: Resource;
  readonly node: Node;
  /** The most severe `on-fail` policy among the unresolved failures. */
  onFail: OperationConfig["onFail"];
  lastFailure: OperationRecord | undefined;
}

/** A result being interpreted, with its remapped exit code and status. */
export interface Result {
  readonly record: OperationRecord;
  readonly expectedRc: number;
  rc: number;
  status: number;
}

/** The `on-fail` policies, from the mildest to the most severe. */
const SEVERITY: readonly OperationConfig["onFail"][] = [
  "ignore",
  "demote",
  "restart",
  "reset-remote",
  "restart-container",
  "ban",
  "block",
  "stop",
  "standby",
  "fence",
];

export function isMilder(a: OperationConfig["onFail"], b: OperationConfig["onFail"]): boolean {
  return SEVERITY.indexOf(a) < SEVERITY.indexOf(b);
}
