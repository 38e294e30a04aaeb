import type { Millis } from "../../src/core/units.ts";
import type { ApplyReport } from "../../src/model/reports/control.ts";
import type { Site, Steps } from "../operator/site.ts";
import type { Edit } from "./edit-generator.ts";

/** A change on a machine, recorded independently of the daemons. */
export interface MachineEvent {
  readonly at: number;
  readonly node: string;
  /** `busy` is the failed stop of a mount that is in use, `fail` any other failure, and `off` a power cut. */
  readonly kind: "start" | "stop" | "promote" | "demote" | "busy" | "fail" | "off";
  /** The name under which the agent was called. */
  readonly resource: string;
  /** Identifies a process on its node, as `VOLUME@KEY`. */
  readonly copy: string;
}

/** A cluster whose definition is edited. The simulator and the lab implement it. */
export interface EditSite extends Site {
  /** The time for which a settled cluster is watched for late effects. */
  readonly quietMs: Millis;
  readonly pollMs: Millis;
  /** Whether this site can run a definition. */
  supports(text: string): boolean;
  /** Returns the report, or the reason why there is none. */
  submit(node: string, edit: Edit): Steps<ApplyReport | string>;
  confirmStopped(node: string, ids: readonly string[]): Steps<unknown>;
  crashDaemon(node: string): void;
  /** Returns the events since the last call, in order. */
  takeEvents(): MachineEvent[];
}
