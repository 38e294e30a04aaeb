import type { Definition } from "../../model/definition/definition.ts";
import type { ControlFailure } from "../../model/reports/control.ts";
import { fail } from "../contracts/replies.ts";
import { type ConfiguredPrimitive, differs, editedPrimitives } from "./edit-scope.ts";

/** Meta-data does not say whether an agent keeps data, so agents and units are recognized by name. */
const DATABASE =
  /^(postgres|pgsql|patroni|mysql(?!-proxy|router)|mariadb|galera|redis|valkey|mongo|oracle|oraasm|db2|ids$|sybase|mssql|sap(database|hana)|etcd|zookeeper|slapd|rabbitmq)/i;
const STORAGE =
  /^(filesystem|drbd|c?lvm|zfs|mdraid|raid1|(manage|serve)raid|evms|crypt$|vdo|iscsi|nvmet|aoetarget|linuxscsi|scsi2reservation|sg_persist|mpathpersist|sfex|nfs-?(kernel-)?server|exportfs|ctdb|smb-share|minio|rbd|gcp-pd-move|openstack-cinder)|\.mount$/i;

const HINT =
  "apply that part separately with --wait; if it fails, check the state before you run: paceline config rollback VERSION";

/** Refuses `--revert-on-failure` where the previous text might not restore the previous state. */
export function refuseWatch(old: Definition, next: Definition): ControlFailure | undefined {
  const membership = (["nodes", "messaging", "quorum"] as const)
    .filter((section) => differs(old[section], next[section]))
    .map((section) => `membership (${section})`);
  const parts = new Set([...membership, ...editedPrimitives(old, next).flatMap(dataPart)]);
  if (parts.size === 0) return undefined;
  const message = `--revert-on-failure cannot safely undo a change of ${[...parts].join(", ")}: nothing was changed`;
  return fail("NOT_REVERTIBLE", message, HINT);
}

function dataPart({ primitive: { id }, agent, isPromotable }: ConfiguredPrimitive): string[] {
  if (STORAGE.test(agent?.type ?? "")) return [`storage (${id})`];
  if (DATABASE.test(agent?.type ?? "")) return [`a database (${id})`];
  return isPromotable ? [`a promotable resource, which may be a database (${id})`] : [];
}
