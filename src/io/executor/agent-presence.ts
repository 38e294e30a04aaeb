import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { AGENT_PATHS, type AgentPaths } from "../agents/agent-lookup.ts";
import { hostEnvironment } from "../agents/environment-file.ts";
import { findAgent, listAgents } from "./agent-catalog.ts";

/** Where systemd finds units (systemd.unit(5), "Unit File Load Path"). */
const UNIT_DIRS = ["etc", "run", "usr/local/lib", "usr/lib", "lib"].map(
  (each) => `${each}/systemd/system`,
);

/** Whether the agent is installed, as far as can be determined without running anything. */
export function isInstalled(
  agent: AgentName,
  given: Partial<AgentPaths> & { readonly root?: string } = {},
): boolean {
  const { root = "/" } = given;
  const isIn = (dirs: readonly string[], name: string) =>
    dirs.some((dir) => existsSync(join(root, dir, name)));
  if (agent.class === "stonith") {
    const path = hostEnvironment().variables.PATH.split(":");
    if (agent.type === "fence_legacy") return isIn(path, "stonith");
    return !agent.type.startsWith("fence_") || isIn(path, agent.type);
  }
  if (agent.class !== "systemd" && agent.class !== "service") {
    return typeof findAgent(agent, given) === "string";
  }
  const { initDir, systemdMark } = { ...AGENT_PATHS, ...given };
  if (!existsSync(systemdMark)) return true;
  const unit = /\.[a-z]+$/.test(agent.type) ? agent.type : `${agent.type}.service`;
  const names = [unit, unit.replace(/@.+(\.[a-z]+)$/, "@$1")];
  return names.some((name) => isIn(UNIT_DIRS, name)) || existsSync(join(initDir, agent.type));
}

/** The paths of the fence agents that are installed here, by name. */
export function installedFenceAgents(): Map<string, string> {
  const dirs = hostEnvironment()
    .variables.PATH.split(":")
    .filter((dir) => existsSync(dir));
  const found = dirs
    .toReversed()
    .flatMap((dir) => readdirSync(dir).map((name) => [name, join(dir, name)] as const));
  return new Map(found.filter(([name]) => /^fence_[\w-]+$/.test(name)));
}

/** The names of the OCF agents that are installed here. */
export function installedNames(given: Partial<AgentPaths> = {}): readonly string[] {
  return listAgents(given).map(formatAgentName);
}
