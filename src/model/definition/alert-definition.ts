import type { AttributeSet } from "./rule.ts";

/** An alert in Pacemaker's form (Pacemaker Explained, "Alerts"): an agent, its filters and its recipients. */
export interface AlertDefinition extends AlertOptions {
  readonly id: string;
  /** The path of the agent. */
  readonly path: string;
  /** Any of nodes, fencing, resources and attributes. An empty list selects the first three. */
  readonly select: readonly string[];
  /** The attributes to report; empty for all. */
  readonly attributes: readonly string[];
  readonly recipients: readonly AlertRecipient[];
}

export interface AlertRecipient extends AlertOptions {
  readonly id: string;
  readonly value: string;
}

interface AlertOptions {
  /** timeout, timestamp-format, enabled. */
  readonly meta: readonly AttributeSet[];
  /** Environment variables of the agent. */
  readonly params: readonly AttributeSet[];
}
