import type { DefinitionVersion } from "../cluster/cib.ts";

/** `paceline cluster recover`: the members of a side without quorum continue without the other nodes. */
export interface RecoveryRequest {
  readonly method: "recover-cluster";
  /** The nodes that the operator confirms to be off: all that are absent. A dry run may name none. */
  readonly off: readonly string[];
  readonly author: string;
  /** Only report, change nothing. */
  readonly dryRun?: boolean;
}

/** The part of a stored state that tells an operator how recent it is. */
export interface StateSummary {
  readonly definition: Pick<DefinitionVersion, "version" | "author" | "at"> | null;
  /** The ids of the overrides. */
  readonly overrides: readonly string[];
  /** The names of the agents' records. All of them are marked as possibly outdated. */
  readonly records: readonly string[];
}

export interface RecoveryReport extends StateSummary {
  readonly survivors: readonly string[];
  /** The survivor whose state is kept. */
  readonly stateOf: string;
  readonly off: readonly string[];
  /** Those of `off` that were last heard with a release before 0.4. */
  readonly olderNodes: readonly string[];
  readonly dryRun: boolean;
}
