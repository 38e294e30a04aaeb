import type { Tick } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Millis } from "../core/units.ts";
import type { DeclaredParameters, FencingSettings } from "../model/definition/definition.ts";
import type { FenceLoopLimits } from "../model/definition/fence-loop.ts";

export type FenceOperation = "off" | "on" | "reboot";

export type PowerState = "on" | "off";

/** `cycle` is never used, because it fails if the power is already off. A reboot is off, status, on. */
export type DeviceAction = "off" | "on" | "reboot" | "status" | "list";

/** Properties from a fence agent's metadata. */
export interface FenceAgentFacts {
  /** `on` must run whenever a node joins (`automatic`). */
  readonly unfences: boolean;
  /** The joining node must run it (`on_target`). */
  readonly onTarget: boolean;
  /** The default number of seconds that the agent waits for a power change. */
  readonly powerTimeout?: string;
  readonly declared?: DeclaredParameters;
}

/** One call of a device, for the outer layer to perform. */
export interface DeviceCommand {
  readonly runId: number;
  readonly device: string;
  readonly agent: string;
  readonly action: DeviceAction;
  /** The node. */
  readonly target: string;
  /** The device's name for the node. The call fails if the parameters name another plug. */
  readonly plug: string | undefined;
  readonly params: Readonly<Record<string, string>>;
  /** The parameter that carries the plug, where the definition sets it. */
  readonly hostArgument?: string;
  /** The agent's name for the action, if configured. */
  readonly actionName?: string;
  /** Only the node itself can carry it out. */
  readonly onTarget?: true;
  readonly timeoutMs: Millis;
}

/** An outlet or port of a device, with an optional alias. */
export interface DevicePlug {
  readonly plug: string;
  readonly alias?: string;
  /** The whole line of the list, if the plug is only one of its words. */
  readonly line?: string;
}

/** The result of one device call. */
export interface DeviceOutcome {
  readonly ok: boolean;
  /** With `status`. */
  readonly power?: PowerState;
  /** "Off" rests only on exit code 2, which a broken script returns too. It counts after a successful `off`. */
  readonly isAmbiguous?: true;
  /** With `list`: what the device can switch. */
  readonly plugs?: readonly DevicePlug[];
  /** The device knows no such action. */
  readonly unsupported?: true;
  /** One plain sentence, secrets masked. */
  readonly detail: string;
  /** A retry cannot help, for example because a program or a parameter is missing. */
  readonly permanent?: boolean;
}

export type FencerInput =
  | Tick
  | {
      readonly kind: "configure";
      readonly settings: FencingSettings;
      readonly loop: FenceLoopLimits;
    }
  | {
      readonly kind: "fence";
      readonly key: string;
      readonly target: string;
      readonly operation: FenceOperation;
      readonly reason: string;
      /** For all levels and retries together. */
      readonly timeoutMs: Millis;
      /** Added to the device's own delay (priority-fencing-delay). */
      readonly delayMs?: Millis;
      /** An operator's order: not held back by the fence-loop breaker. */
      readonly byHand?: boolean;
      /** With `on`: use only the unfencing devices (see `providesUnfencing`). */
      readonly unfence?: boolean;
    }
  /** Ask every device of a node for its power state. */
  | {
      readonly kind: "probe";
      readonly key: string;
      readonly target: string;
      /** Makes this a routine check of these devices, which fencing may preempt. */
      readonly devices?: readonly string[];
      /** The node that must make the calls. By default, any node may. */
      readonly via?: string;
      readonly timeoutMs: Millis;
    }
  /** The result of a fencing is committed, so a reboot may restore the power. */
  | { readonly kind: "committed"; readonly target: string }
  /** Switches on those of the devices that are still off, unless the node has a job. */
  | { readonly kind: "resume-reboot"; readonly target: string; readonly devices: readonly string[] }
  /** Ends the present delay of a fencing, because the node is known to be off. */
  | { readonly kind: "skip-delay"; readonly target: string }
  /** The wait for the node's watchdog, its last level, is over: the levels before it are given up. */
  | { readonly kind: "watchdog-expired"; readonly target: string }
  /** The answer to `challenge`. */
  | { readonly kind: "challenged"; readonly target: string; readonly isAlive: boolean }
  | { readonly kind: "device-done"; readonly runId: number; readonly outcome: DeviceOutcome }
  | { readonly kind: "confirm"; readonly target: string; readonly author: string }
  /**
   * Fails a delayed fencing of the node, with the reason `why`. With `begun`, the target
   * incarnation has ended, so a running fencing is abandoned too and the power is restored.
   */
  | {
      readonly kind: "withdraw";
      readonly target: string;
      readonly why: string;
      readonly begun?: boolean;
    }
  /** Replaces the fence-loop breaker's record of past fencings. */
  | {
      readonly kind: "history";
      readonly fencings: readonly { readonly target: string; readonly agoMs: Millis }[];
    }
  /** Cancels all work without replying. Running fencings of the nodes in `keep` continue. */
  | { readonly kind: "reset"; readonly keep?: readonly string[] };

export type FencerOutput =
  | { readonly kind: "run-device"; readonly command: DeviceCommand; readonly via?: string }
  | { readonly kind: "kill-device"; readonly runId: number }
  /** These power devices report a member as off: find out whether it still answers. */
  | { readonly kind: "challenge"; readonly target: string; readonly devices: readonly string[] }
  /** The result of the second half of a reboot. */
  | {
      readonly kind: "powered";
      readonly target: string;
      readonly ok: boolean;
      readonly detail: string;
    }
  | {
      readonly kind: "fenced";
      /** The keys of all requests that share this result. */
      readonly keys: readonly string[];
      readonly target: string;
      readonly operation: FenceOperation;
      readonly ok: boolean;
      readonly device?: string;
      /** The devices that must restore the power. */
      readonly powerOn?: readonly string[];
      /** How long each device of the successful level took, including the verification. */
      readonly deviceMs?: Readonly<Record<string, Millis>>;
      /** The fencing is no longer needed, for example because the node returned. */
      readonly withdrawn?: true;
      /** The operator who confirmed that the node is off. */
      readonly confirmedBy?: string;
      readonly detail: string;
      readonly durationMs: Millis;
    }
  | {
      readonly kind: "probed";
      readonly key: string;
      readonly target: string;
      readonly answers: readonly ProbeAnswer[];
    }
  | Note;

export interface ProbeAnswer
  extends Pick<DeviceOutcome, "ok" | "power" | "isAmbiguous" | "detail"> {
  readonly device: string;
  /** The device's list makes the node's plug ambiguous, or gives it to another node too. */
  readonly isPlugError?: true;
}
