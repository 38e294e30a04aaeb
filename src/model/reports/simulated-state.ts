import type { Plan, Role } from "./plan.ts";

/** The state of all nodes and resource instances, for display and tests. */
export interface ClusterReport {
  readonly nodes: readonly NodeReport[];
  readonly resources: readonly ResourceReport[];
}

export interface NodeReport {
  readonly name: string;
  readonly kind: "member" | "remote" | "guest" | "ping";
  readonly online: boolean;
  readonly standby: boolean;
  readonly maintenance: boolean;
  readonly unclean: boolean;
  readonly pending: boolean;
}

export interface ResourceReport {
  readonly id: string;
  readonly clone: string | null;
  /** False for an anonymous clone, whose instance numbers are arbitrary. */
  readonly unique: boolean;
  readonly bundle?: string;
  readonly group?: string;
  readonly role: Role;
  readonly nodes: readonly string[];
  readonly agent: string;
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly managed: boolean;
  readonly maintenance: boolean;
  readonly orphan: boolean;
  readonly pending?: string;
}

/** A plan with the state before and after it. */
export interface SimulatedPlan {
  readonly before: ClusterReport;
  readonly plan: Plan;
  readonly after: ClusterReport;
}
