import type { Millis } from "../../core/units.ts";
import type { FencingSettings } from "../../model/definition/definition.ts";
import type {
  Constraint,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { QuorumSource } from "../sections/quorum-section.ts";
import type { Span } from "../yaml/source-text.ts";

/** The settings that determine how a network split is handled, with their source positions. */
export interface SafetyFacts {
  readonly nodes: readonly NodeSource[];
  readonly nodesSpan: Span;
  readonly quorum: QuorumSource;
  readonly fencing: FencingSettings;
  readonly advertIntervalMs: Millis;
  readonly properties: readonly AttributeSet[];
  readonly propertySpans: ReadonlyMap<string, Span>;
  readonly resources: readonly ResourceDefinition[];
  readonly templates: readonly PrimitiveDefinition[];
  readonly resourceDefaults: readonly AttributeSet[];
  readonly operationDefaults: readonly AttributeSet[];
  readonly constraints: readonly Constraint[];
  spanOf(resource: string): Span | undefined;
  /** True when simulating a Pacemaker cluster, whose fence devices are resources. */
  readonly simulation: boolean;
}

export interface SafetyFinding {
  readonly severity: "error" | "warning";
  readonly code: string;
  readonly span: Span | undefined;
  readonly message: string;
  readonly hint: string;
}
