import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";

/** The messages of a device call that the coordinator delegates to a member. */
export type DeviceMessage = { readonly t: "device"; readonly key: string } & (
  | {
      readonly step: "call";
      readonly by: { readonly term: number; readonly acting: boolean };
      readonly command: DeviceCommand;
    }
  /** Before it switches anything, the member sends `ready` and waits for `go`. */
  | { readonly step: "ready" | "go" | "cancel" }
  /** The member's answer, also to `cancel`. */
  | { readonly step: "result"; readonly outcome: DeviceOutcome }
);
