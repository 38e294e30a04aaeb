import { existsSync } from "node:fs";
import { drbdResources } from "../../drbd/drbd-resources.ts";
import { readDrbdSettings } from "../../io/drbd/drbd-tools.ts";
import { runTool } from "../../io/process/run-tool.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import { resolvedPrimitives } from "../../model/definition/resolved-primitives.ts";
import type { Finding } from "./network-findings.ts";

/** Reports the settings of this host with which DRBD or an NFS server would not fail over safely. */
export async function storageFindings(definition: Definition, self: string): Promise<Finding[]> {
  if (definition.nodes.some(({ name, role }) => name === self && role === "witness")) return [];
  const findings: Finding[] = [];
  for (const resource of drbdResources(definition.policy)) {
    for (const { code, message, hint } of (await readDrbdSettings(resource, definition))?.faults ??
      []) {
      // An operator may accept these risks for speed or availability.
      const severity =
        ["DRBD_PROTOCOL", "DRBD_SCORE"].includes(code) && ({ severity: "info" } as const);
      findings.push({ code, message: `${resource.id}: ${message}`, hint, ...severity });
    }
  }
  return [...findings, ...(await nfsFindings(definition))];
}

/** The agent nfsserver prefers Debian's init script, and then does not stop nfsdcld before it unmounts its directory. */
async function nfsFindings({ policy }: Definition): Promise<Finding[]> {
  const server = resolvedPrimitives(policy).find(
    ({ agent, params }) => agent.type === "nfsserver" && plainValue(params, "nfs_shared_infodir"),
  );
  if (server === undefined || !existsSync("/etc/init.d/nfs-kernel-server")) return [];
  const { stdout } = await runTool(
    ["systemctl", "show", "-p", "LoadState,PartOf,BindsTo", "nfsdcld.service"],
    { timeoutMs: 10_000 },
  );
  if (!stdout.includes("LoadState=loaded") || stdout.includes("nfs-server.service")) return [];
  return [
    {
      code: "NFSDCLD_STAYS",
      message: `${server.id}: nfsdcld would keep /var/lib/nfs busy, so every stop would fail and get this node fenced`,
      hint: "give nfsdcld.service a drop-in with PartOf=nfs-server.service: paceline help drbd",
    },
  ];
}
