import type { FencingDevice } from "../../model/definition/definition.ts";
import { paramOf } from "../../model/definition/plug-parameters.ts";
import { md5 } from "../../policy/unpack/digests.ts";
import type { CorosyncCluster } from "../corosync/corosync-conf.ts";

/**
 * Writes the keys that fence_scsi derives from corosync into the device's targets. The agent reports a node as
 * fenced if its key is absent, so with new keys, a node that still had its old one could write after its fencing.
 */
export function withScsiKeys(
  device: FencingDevice,
  corosync: CorosyncCluster | undefined,
): FencingDevice {
  if (!derivesKeys(device) || corosync?.name === undefined) return device;
  const listed = corosync.nodes.map(({ name }) => name);
  const targets = device.targets.length > 0 ? device.targets : listed;
  if (targets.length === 0 || targets.some((node) => !listed.includes(node))) return device;
  // generate_key in fence_scsi. Its "id" is the position in the node list, not the nodeid.
  const prefix = md5(corosync.name).slice(0, 4);
  const suffix = (node: string): string =>
    paramOf(device, "key_value") === "hash"
      ? md5(node).slice(0, 4)
      : String(listed.indexOf(node)).padStart(4, "0");
  return {
    ...device,
    targets,
    plugs: new Map(targets.map((node) => [node, prefix + suffix(node)])),
    options: new Map(device.options).set("host-argument", "key"),
  };
}

/** For the results of `withScsiKeys`. */
export function scsiKeyRemarks(devices: readonly FencingDevice[]): string[] {
  return devices
    .filter(derivesKeys)
    .map(
      ({ name }) =>
        `- ${name} gets new SCSI keys, and cannot fence a node that still has its old one: pass the cluster's corosync.conf with --corosync, or stop the old cluster on all nodes first`,
    );
}

function derivesKeys({ agent, params, options }: FencingDevice): boolean {
  return agent === "fence_scsi" && !params.has("key") && options.get("host-argument") !== "key";
}
