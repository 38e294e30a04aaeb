import type { ParameterContent } from "./parameter-content.ts";

/** What an agent says of itself (OCF 1.1, "Metadata"), reduced to what the product uses. */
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
  /** A change of it needs no restart. */
  readonly reloadable: boolean;
  /** The former name of it, which works as well (fence agents). */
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
