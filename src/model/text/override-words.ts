import type { Override } from "../cluster/cib.ts";
import { targetedSite } from "../definition/node-sites.ts";
import type { StatusReport } from "../reports/status-report.ts";

/** Turns `web/web1` into `web1 of web`. */
function serverWords(target: string): string {
  const [service, server] = target.split("/");
  return `${server} of ${service}`;
}

/** An override in words: `node1 is in standby`, `web is banned from node2`. */
export function overrideWords({ kind, target, node = "?", role }: Override): string {
  const who = role === undefined || role === "Started" ? target : `${target} (${role})`;
  const site = targetedSite(target);
  switch (kind) {
    case "standby":
      return `${site === undefined ? target : `site ${site}`} is in standby`;
    case "maintenance":
      return `${target} is in maintenance`;
    case "migrate":
      return `${who} is moved to ${node}`;
    case "ban":
      return `${who} is banned from ${node}`;
    case "stop":
      return `${target} is stopped`;
    case "start":
      return `${target} is started`;
    case "drain":
      return `server ${serverWords(target)} is drained`;
    case "disable":
      return `server ${serverWords(target)} is disabled`;
    case "unmanage":
      return `${target} is unmanaged`;
  }
}

/** The command that removes an override. */
export function overrideRemoval(override: Override, report?: StatusReport): string {
  const { target } = override;
  const isNode = report?.nodes.some((node) => node.name === override.target) ?? false;
  const site = targetedSite(target);
  switch (override.kind) {
    case "standby":
      return site === undefined ? `paceline node online ${target}` : `paceline site online ${site}`;
    case "maintenance":
      return isNode ? `paceline node ready ${target}` : `paceline resource manage ${target}`;
    case "unmanage":
      return `paceline resource manage ${target}`;
    case "stop":
      return `paceline resource start ${target}`;
    case "start":
      return `paceline resource stop ${target}`;
    case "drain":
    case "disable":
      return `paceline server enable ${target}`;
    case "migrate":
    case "ban":
      return `paceline resource clear ${target}`;
  }
}
