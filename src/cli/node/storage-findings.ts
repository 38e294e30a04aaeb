import { existsSync } from "node:fs";
import { drbdResources } from "../../drbd/drbd-resources.ts";
import { readDrbdSettings } from "../../io/drbd/drbd-tools.ts";
import { areHandlersConfined } from "../../io/drbd/handler-confinement.ts";
import { runTool } from "../../io/process/run-tool.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import { resolvedPrimitives } from "../../model/definition/resolved-primitives.ts";
import type { Finding } from "./network-findings.ts";

/** Reports the settings of this host with which DRBD or an NFS server would not fail over safely. */
export async function storageFindings(definition: Definition, self: string): Promise<Finding[]> {
  if (definition.nodes.some(({ name, role }) => name === self && role === "witness")) return [];
  const findings: Finding[] = [];
  let usesOwnHandler = false;
  for (const resource of drbdResources(definition.policy)) {
    const settings = await readDrbdSettings(resource, definition);
    usesOwnHandler ||= settings?.usesOwnHandler === true;
    for (const { code, message, hint } of settings?.faults ?? []) {
      // An operator may accept these risks for speed or availability.
      const severity =
        ["DRBD_PROTOCOL", "DRBD_SCORE"].includes(code) && ({ severity: "info" } as const);
      findings.push({ code, message: `${resource.id}: ${message}`, hint, ...severity });
    }
  }
  if (usesOwnHandler && (await areHandlersConfined())) findings.push(CONFINED_HANDLER);
  return [...findings, ...autoPromoteFindings(definition), ...(await nfsFindings(definition))];
}

const CONFINED_HANDLER: Finding = {
  code: "DRBD_SELINUX",
  message:
    "SELinux runs DRBD's handlers in the domain drbd_t, which may neither run Node.js nor reach the daemon, so I/O would stay suspended when a peer is lost",
  hint: "run: semanage permissive -a drbd_t; or use DRBD's quorum instead of the handlers: paceline help storage",
};

/** DRBD 9 promotes the copy that is mounted, so such a definition works, but nothing watches its copies. */
function autoPromoteFindings({ policy }: Definition): Finding[] {
  const primitives = resolvedPrimitives(policy);
  if (primitives.some(({ agent }) => /drbd/i.test(agent.type))) return [];
  return primitives
    .filter(
      ({ agent, params }) =>
        agent.type === "Filesystem" && plainValue(params, "device")?.startsWith("/dev/drbd"),
    )
    .map(({ id }) => ({
      code: "DRBD_AUTO_PROMOTE",
      message: `${id}: it relies on DRBD's auto-promote, so paceline neither checks DRBD's settings nor keeps it from an outdated copy`,
      hint: "run it with the promoted instance of ocf:linbit:drbd: paceline help drbd",
    }));
}

/** These keep a database in /var/lib/nfs open. fsidd came with nfs-utils 2.6.3. */
const NFS_HELPERS = ["nfsdcld", "fsidd"];

/** The agent nfsserver prefers Debian's init script, and then does not stop the helpers before it unmounts their directory. */
async function nfsFindings({ policy }: Definition): Promise<Finding[]> {
  const server = resolvedPrimitives(policy).find(
    ({ agent, params }) => agent.type === "nfsserver" && plainValue(params, "nfs_shared_infodir"),
  );
  if (server === undefined || !existsSync("/etc/init.d/nfs-kernel-server")) return [];
  const findings: Finding[] = [];
  for (const helper of NFS_HELPERS) {
    const { stdout } = await runTool(
      ["systemctl", "show", "-p", "LoadState,PartOf,BindsTo", `${helper}.service`],
      { timeoutMs: 10_000 },
    );
    if (!stdout.includes("LoadState=loaded") || stdout.includes("nfs-server.service")) continue;
    findings.push({
      code: "NFSDCLD_STAYS",
      message: `${server.id}: ${helper} would keep /var/lib/nfs busy, so a stop would fail and get this node fenced`,
      hint: `give ${helper}.service a drop-in with PartOf=nfs-server.service: paceline help drbd`,
    });
  }
  return findings;
}
