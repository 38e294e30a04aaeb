import type { ParameterContent } from "./parameter-content.ts";

/** The parts of an agent's meta-data (OCF 1.1, "Metadata") that paceline uses. */
export interface AgentMetaData {
  readonly name: string;
  readonly version: string;
  readonly longdesc: string;
  readonly shortdesc: string;
  readonly parameters: readonly AgentParameter[];
  readonly actions: readonly AgentAction[];
}

export interface AgentParameter extends ParameterContent {
  readonly name: string;
  readonly required: boolean;
  /** No two resources of this agent may have the same value. */
  readonly unique: boolean;
  /** The value can change without a restart. */
  readonly reloadable: boolean;
  /** A former name that is still accepted (fence agents). */
  readonly replaces?: string;
  readonly defaultValue: string | undefined;
  readonly longdesc: string;
  readonly shortdesc: string;
}

export interface AgentAction {
  readonly name: string;
  /** As written: "20s", "20". */
  readonly timeout: string | undefined;
  readonly interval: string | undefined;
  readonly role: string | undefined;
  readonly depth: string | undefined;
}
