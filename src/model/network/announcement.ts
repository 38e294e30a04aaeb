/**
 * How the action `announce` of the agent vip differs from its default, which repeats the announcements of a start.
 * `once` sends one announcement and `probe` none; both look for another holder. `cancel` ends pending repetitions.
 * `yield` sends nothing, and moves the IPv4 addresses behind the others of their interface, so that they are not its source.
 */
export type AnnounceMode = "once" | "probe" | "cancel" | "yield";

/** The meta variable that passes the mode to the agent. */
export const ANNOUNCE_MODE = "CRM_meta_announce";

/** Another host has announced, or answered for, an address that is up on this node. */
export interface AddressClaim {
  readonly resource: string;
  readonly address: string;
  /** The hardware address of that host. */
  readonly mac: string;
}

/** The transient node attribute that reports a lasting claim. Its value is `ADDRESS MAC`. */
export function addressConflictName(resource: string): string {
  return `address-conflict-${resource}`;
}
