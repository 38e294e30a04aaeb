import type { AgentName, OperationDefinition } from "../../model/definition/policy-definition.ts";
import type { DefinitionReport } from "../yaml/definition-report.ts";
import type { Span } from "../yaml/source-text.ts";

/** A name used somewhere that has to be declared somewhere else. */
export interface Reference {
  readonly kind:
    | "node"
    | "resource"
    | "template"
    | "device"
    | "tag-member"
    | "promotable"
    | "check";
  readonly name: string;
  readonly span: Span;
  /** What uses it, for the message: `constraint location-web`. */
  readonly by: string;
  /** Several may stand in its place. */
  readonly isListed?: boolean;
  /** A dangling one is only doubtful. */
  readonly soft?: boolean;
  /** What to do if there is none, where the name itself tells. */
  readonly hint?: string;
}

/** A node attribute that a rule asks for. */
export interface AttributeUse {
  readonly name: string;
  readonly span: Span;
}

/** A resource, template or fence device with the agent that it names, as far as that was readable. */
export interface AgentUse {
  readonly id: string;
  /** Absent where a template gives it. */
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
}

/** What every reader of a section is handed. */
export interface LoadContext {
  readonly report: DefinitionReport;
  /** The whole file. */
  readonly text: string;
  /** For what-if questions: addresses are not needed, and safety is only advised. */
  readonly simulation: boolean;
  readonly references: Reference[];
  /** The node attributes that rules ask for. */
  readonly attributeUses: AttributeUse[];
  /** For callers that can ask the agents of this host what they know. */
  readonly agentUses: AgentUse[];
  /** Ids of constraints, rules, attribute sets …: where each was declared. */
  readonly ids: Map<string, Span>;
  /** Per wanted id, the last number that was put behind it. */
  readonly idNumbers: Map<string, number>;
}

/** An id that is free: the wanted one, or that with a number. */
export function freeId(context: LoadContext, wanted: string, span: Span): string {
  let id = wanted;
  // Where the last number for this wish left off: thousands of constraints may be alike.
  let number = context.idNumbers.get(wanted) ?? 1;
  while (context.ids.has(id)) {
    number += 1;
    id = `${wanted}-${number}`;
  }
  context.idNumbers.set(wanted, number);
  context.ids.set(id, span);
  return id;
}
