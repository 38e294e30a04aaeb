import type { AgentName, OperationDefinition } from "../../model/definition/policy-definition.ts";
import type { DefinitionReport } from "../yaml/definition-report.ts";
import type { Span } from "../yaml/source-text.ts";
import type { OptionKind, OptionTable } from "./option-kinds.ts";

/** A use of a name that must be declared elsewhere in the definition. */
export interface Reference {
  readonly kind:
    | "node"
    | "site"
    /** A node or a site. */
    | "place"
    | "resource"
    | "template"
    | "device"
    | "tag-member"
    | "promotable"
    | "check";
  readonly name: string;
  readonly span: Span;
  /** The referrer's name in messages: `constraint location-web`. */
  readonly by: string;
  /** True if a list of names is allowed here. */
  readonly isListed?: boolean;
  /** True if a dangling reference is only a warning. */
  readonly soft?: boolean;
  /** Replaces the default hint for a dangling reference. */
  readonly hint?: string;
}

/** A node attribute that a rule uses. */
export interface AttributeUse {
  readonly name: string;
  readonly span: Span;
}

/** The agent and the readable parameters of a resource, template or fence device. */
export interface AgentUse {
  readonly id: string;
  /** Absent if the agent comes from a template. */
  readonly agent?: AgentName;
  readonly template?: string;
  readonly isTemplate: boolean;
  readonly span: Span;
  readonly params: ReadonlyMap<string, WrittenParam>;
  readonly operations: readonly OperationDefinition[];
}

export interface WrittenParam {
  readonly text: string;
  readonly span: Span;
  readonly keySpan: Span;
  /** The value in an earlier set, which has another rule. */
  readonly earlier?: WrittenParam | undefined;
}

export interface FieldType {
  readonly kind: OptionKind;
  readonly min?: number;
  readonly max?: number;
}

/** Learns which keys and options the readers accept. Maps and keys are identified by their spans. */
export interface ReadObserver {
  field(map: Span, key: string, type?: FieldType): void;
  option(key: Span, table: OptionTable): void;
}

/** The state shared by all section readers. */
export interface LoadContext {
  readonly report: DefinitionReport;
  readonly observer?: ReadObserver;
  /** The whole file. */
  readonly text: string;
  /** In a simulation, addresses are optional and safety findings are warnings. */
  readonly simulation: boolean;
  readonly references: Reference[];
  readonly attributeUses: AttributeUse[];
  /** Collected for callers that check parameters against the installed agents. */
  readonly agentUses: AgentUse[];
  /** The position of each declared id (constraints, rules, attribute sets and so on). */
  readonly ids: Map<string, Span>;
  /** The last numeric suffix used for each preferred id. */
  readonly idNumbers: Map<string, number>;
}

/** Reserves and returns a unique id: `wanted`, with a numeric suffix if necessary. */
export function freeId(context: LoadContext, wanted: string, span: Span): string {
  let id = wanted;
  // Resume at the last suffix, because thousands of constraints may want the same id.
  let number = context.idNumbers.get(wanted) ?? 1;
  while (context.ids.has(id)) {
    number += 1;
    id = `${wanted}-${number}`;
  }
  context.idNumbers.set(wanted, number);
  context.ids.set(id, span);
  return id;
}
