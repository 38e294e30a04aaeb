import type { Definition } from "../../model/definition/definition.ts";
import type { CliContext } from "../common/cli-context.ts";

export type ManagerName = "keepalived" | "pacemaker";

/** A resource that the former manager runs on a node. */
export interface ActiveResource {
  readonly resource: string;
  readonly node: string;
  readonly role: string;
}

export interface ImportInputs {
  /** `NAME=FILE` for each of the other hosts. */
  readonly files: readonly string[];
  readonly address?: readonly string[];
  readonly cluster?: string;
}

/** The cluster manager that paceline replaces, as seen from one host. */
export interface FormerManager {
  readonly name: ManagerName;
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
  /** The transient attributes that agents have set on this node. */
  attributes(node: string): Promise<ReadonlyMap<string, string>>;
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
