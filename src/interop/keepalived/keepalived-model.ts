import type { Tracked, TrackedCheck } from "./keepalived-checks.ts";
import type { ImportedService } from "./keepalived-services.ts";

/** The convertible settings of one host's keepalived.conf. */
export interface KeepalivedHost {
  readonly name: string;
  readonly instances: readonly VrrpInstance[];
  readonly groups: readonly SyncGroup[];
  readonly checks: ReadonlyMap<string, TrackedCheck>;
  readonly services: readonly ImportedService[];
  readonly mail: KeepalivedMail;
}

export interface VrrpInstance {
  readonly name: string;
  readonly interface: string | undefined;
  readonly virtualMac: string | undefined;
  /** `dont_track_primary`. */
  readonly ignoresLink: boolean;
  readonly routerId: string;
  readonly priority: number;
  /**
   * When the instance preempts a host of lower priority. keepalived ignores `nopreempt` and
   * `preempt_delay` with `state MASTER`, and `preempt_delay` with `nopreempt` (vrrp.c,
   * vrrp_complete_instance).
   */
  readonly failback: "always" | "never" | `after ${string}s`;
  readonly addresses: readonly VirtualAddress[];
  /** Routes and rules are in ip(8) syntax. */
  readonly routes: readonly string[];
  readonly rules: readonly string[];
  readonly tracked: readonly Tracked[];
  /** `garp_master_refresh`, in seconds. */
  readonly refresh: number | undefined;
  readonly ownAddress: string | undefined;
  readonly peers: readonly string[];
  readonly notify: Notify;
}

export interface VirtualAddress {
  readonly ip: string;
  /** If undefined, the instance's interface applies. */
  readonly nic: string | undefined;
  readonly label: string | undefined;
}

/** The notify commands by state. `any` runs for every state. */
export interface Notify {
  readonly commands: Readonly<
    Partial<Record<"master" | "backup" | "fault" | "stop" | "any", string>>
  >;
  /** If undefined, the setting of `global_defs` applies. */
  readonly mails: boolean | undefined;
}

export interface SyncGroup {
  readonly name: string;
  readonly members: readonly string[];
  readonly notify: Notify;
  readonly tracked: readonly Tracked[];
  /** True if weighted checks affect the priorities of the members. */
  readonly hasWeights: boolean;
}

/** The recipients and sender of notification mail. */
export interface KeepalivedMail {
  readonly to: readonly string[];
  readonly from: string | undefined;
}

/** A resource of the new cluster, with the corresponding sync groups and instances of each host. */
export interface Unit {
  readonly id: string;
  readonly groups: ReadonlyMap<string, readonly SyncGroup[]>;
  readonly instances: ReadonlyMap<string, readonly VrrpInstance[]>;
  /** The member ids in start order. */
  readonly members: readonly string[];
}
