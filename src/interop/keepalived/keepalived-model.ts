import type { Tracked, TrackedCheck } from "./keepalived-checks.ts";
import type { ImportedService } from "./keepalived-services.ts";

/** What one host's keepalived.conf says, as far as paceline has a counterpart. */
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
  readonly routerId: string;
  readonly priority: number;
  /**
   * When it takes the addresses back from a host of lower priority. keepalived clears `nopreempt` and
   * `preempt_delay` where there is `state MASTER`, and the latter beside the former (vrrp.c, vrrp_complete_instance).
   */
  readonly failback: "always" | "never" | `after ${string}s`;
  readonly addresses: readonly VirtualAddress[];
  /** As ip(8) takes them. */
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
  readonly nic: string | undefined;
  readonly label: string | undefined;
}

/** Commands by the state that they are for, or any of them. */
export interface Notify {
  readonly commands: Readonly<
    Partial<Record<"master" | "backup" | "fault" | "stop" | "any", string>>
  >;
  /** Undefined: as `global_defs` says. */
  readonly mails: boolean | undefined;
}

export interface SyncGroup {
  readonly name: string;
  readonly members: readonly string[];
  readonly notify: Notify;
  readonly tracked: readonly Tracked[];
  /** Checks with a weight count for its members' own priorities. */
  readonly hasWeights: boolean;
}

/** Who gets mails, and of what. */
export interface KeepalivedMail {
  readonly to: readonly string[];
  readonly from: string | undefined;
}

/** One resource of the new cluster, with the same instance of each host that has it. */
export interface Unit {
  readonly id: string;
  /** The sync group that it is. */
  readonly group: string | undefined;
  readonly instances: ReadonlyMap<string, readonly VrrpInstance[]>;
  /** In the order in which they start; the last of them is up when all is. */
  readonly members: readonly string[];
}
