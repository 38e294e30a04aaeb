import type { Role } from "../../model/reports/plan.ts";

/** Roles as ranks, so that "at least Unpromoted" is a comparison. */
export const ROLE = { unknown: 0, stopped: 1, started: 2, unpromoted: 3, promoted: 4 } as const;

export type RoleRank = (typeof ROLE)[keyof typeof ROLE];

/** Reads a role by its name, old names too; undefined if it is not one. */
export function parseRole(text: string | undefined): RoleRank | undefined {
  switch (text?.toLowerCase()) {
    case "stopped":
      return ROLE.stopped;
    case "started":
      return ROLE.started;
    case "unpromoted":
    case "slave":
      return ROLE.unpromoted;
    case "promoted":
    case "master":
      return ROLE.promoted;
    default:
      return undefined;
  }
}

const ROLE_NAMES: Readonly<Record<RoleRank, Role>> = {
  [ROLE.unknown]: "Stopped",
  [ROLE.stopped]: "Stopped",
  [ROLE.started]: "Started",
  [ROLE.unpromoted]: "Unpromoted",
  [ROLE.promoted]: "Promoted",
};

export function roleName(role: RoleRank): Role {
  return ROLE_NAMES[role];
}
