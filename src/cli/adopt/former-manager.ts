import type { WallTime } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { AttributeScope } from "../../model/reports/control.ts";
import type { CliContext } from "../common/cli-context.ts";
import type { OverrideSpec } from "../common/override-change.ts";

export type ManagerName = "keepalived" | "pacemaker";

/** A resource that the former manager runs on a node. */
export interface ActiveResource {
  readonly resource: string;
  readonly node: string;
  readonly role: string;
}

export type StateItem =
  | {
      readonly kind: "attribute";
      readonly scope: AttributeScope;
      readonly name: string;
      readonly value: string;
    }
  | { readonly kind: "override"; readonly spec: OverrideSpec; readonly expires?: WallTime }
  | { readonly kind: "ticket"; readonly ticket: string; readonly action: "grant" | "standby" };

export interface ImportInputs {
  /** `NAME=FILE` for each of the other hosts. */
  readonly files: readonly string[];
  readonly address?: readonly string[];
  readonly cluster?: string;
}

/** The cluster manager that paceline replaces, as seen from one host. */
export interface FormerManager {
  readonly name: ManagerName;
  readonly units: readonly string[];
  /** Describes `prepare` and `release` to the operator. */
  readonly releaseText: string;
  readonly wayBack: readonly string[];
  isRunning(): boolean;
  /** Prints the imported definition to `context.out`. */
  importTo(context: CliContext, inputs: ImportInputs): Promise<unknown>;
  /** Throws if the setup cannot be adopted safely. Without a definition, it checks only the host. */
  checkAdoptable(definition?: Definition): Promise<void>;
  /** The active resources, as far as this node can see them. */
  active(definition: Definition, node: string): Promise<ActiveResource[]>;
  /** The current state of the cluster and of this node that the definition does not hold. */
  state(definition: Definition, node: string, now: WallTime): Promise<StateItem[]>;
  /** Describes the state that cannot be carried over, because the definition lacks its resource. */
  lostState?(definition: Definition, now: WallTime): Promise<string[]>;
  /** Whether other hosts would take resources over if the manager ended here before them. */
  mustEndLast(definition: Definition): boolean;
  /** Runs on all nodes before `release` runs on any. */
  prepare(): Promise<void>;
  /** Ends the manager on this host and leaves its resources running. It is idempotent. */
  release(waitForTurn: () => Promise<void>): Promise<void>;
}

/** The first steps of every way back. */
export const STOP_PACELINE = [
  "if the hand-over has finished, on one node: paceline property set maintenance-mode=true",
  "on every node: systemctl disable --now paceline",
];
