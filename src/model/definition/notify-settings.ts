import type { Millis } from "../../core/units.ts";

/** The states of a resource on a node, as keepalived names them to notify scripts. */
export const NOTIFY_STATES = ["MASTER", "BACKUP", "FAULT", "STOP"] as const;
export type NotifyState = (typeof NOTIFY_STATES)[number];

/** Scripts that every node runs when the state of a resource changes there. */
export interface NotifySettings {
  readonly resource: string;
  /** GROUP consists of several resources. */
  readonly kind: "INSTANCE" | "GROUP";
  /** The primitives that it is made of. */
  readonly members: readonly string[];
  /** The node attributes of the checks that the resource requires. */
  readonly requires: readonly string[];
  /** By node, from 1 to 254; nodes that are not named have 100. */
  readonly priorities: ReadonlyMap<string, number>;
  /** Commands for the shell. */
  readonly commands: NotifyCommands;
  readonly timeoutMs: Millis;
}

export interface NotifyCommands {
  readonly states: ReadonlyMap<NotifyState, string>;
  /** Runs after the state's own command, with the state among its arguments. */
  readonly any?: string;
}

/** The arguments of `any`. keepalived passes priority 0 for a group (vrrp_notify.c, send_group_notifies). */
export function notifyArguments(
  { kind, resource, priorities }: Pick<NotifySettings, "kind" | "resource" | "priorities">,
  state: NotifyState,
  node: string,
): readonly string[] {
  const priority = kind === "GROUP" ? 0 : (priorities.get(node) ?? PRIORITY);
  return [kind, resource, state, String(priority)];
}

/** keepalived's default. */
const PRIORITY = 100;
