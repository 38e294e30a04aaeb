import { readdirSync } from "node:fs";
import { closest } from "../../core/suggestion.ts";
import {
  findAgent,
  listAgents as listOcfAgents,
  readMetaData,
} from "../../io/executor/agent-catalog.ts";
import { runTool } from "../../io/process/run-tool.ts";
import { parseMetaData } from "../../lrm/ocf-metadata.ts";
import type { AgentMetaData } from "../../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { agentView } from "../../views/reports/agent-view.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** `paceline agent list [filter]`: names as they are written in a definition. */
export async function listAgents(
  context: CliContext,
  filter: string | undefined,
): Promise<ExitCode> {
  const wanted = filter ?? "ocf";
  const names = (await agentsOf(wanted)).filter(
    (name) => name === wanted || name.startsWith(wanted.endsWith(":") ? wanted : `${wanted}:`),
  );
  if (context.json) printJson(context, names);
  for (const name of context.json ? [] : names) context.out(`${name}\n`);
  if (names.length > 0) return EXIT.ok;
  if (!context.json) context.err(`no agents of ${wanted} are installed here\n`);
  return EXIT.failed;
}

export async function agentsOf(filter: string): Promise<string[]> {
  const [agentClass] = filter.split(":");
  if (agentClass === "ocf") return listOcfAgents().map(formatAgentName);
  if (agentClass === "systemd") return await systemdUnits();
  if (agentClass === "lsb") return scripts("/etc/init.d", "lsb");
  if (agentClass === "heartbeat") return scripts("/etc/ha.d/resource.d", "heartbeat");
  if (agentClass === "service") {
    const units = (await systemdUnits()).map((name) => name.replace(/^systemd/, "service"));
    return [...new Set([...scripts("/etc/init.d", "service"), ...units])].sort();
  }
  throw usageError(`there is no agent class ${agentClass}`, "ocf, systemd, lsb, service");
}

function scripts(directory: string, agentClass: string): string[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory() && !entry.name.startsWith("."))
      .map((entry) => `${agentClass}:${entry.name}`)
      .sort();
  } catch {
    return [];
  }
}

/** Returns an empty list if systemd is not running. */
async function systemdUnits(): Promise<string[]> {
  const args = ["list-unit-files", "--type=service", "--no-legend", "--plain", "--no-pager"];
  const { stdout } = await runTool(["systemctl", ...args], { cwd: "/", timeoutMs: 10_000 });
  const units = stdout.split("\n").map((line) => line.split(/\s/)[0] ?? "");
  const names = units.filter((unit) => unit.endsWith(".service"));
  return names.map((unit) => `systemd:${unit.replace(/\.service$/, "")}`).sort();
}

/** `paceline agent info AGENT`: prints the meta-data and a sample resource definition. */
export async function agentInfo(context: CliContext, given: string): Promise<ExitCode> {
  const agent = readName(given);
  const name = formatAgentName(agent);
  const { path, metaData } = await describeAgent(agent);
  if (context.json) printJson(context, { agent: name, path, ...metaData });
  else context.out(agentView(name, path, metaData, context.paint));
  return EXIT.ok;
}

/** Finds an OCF agent and reads its meta-data. */
export async function describeAgent(
  agent: AgentName,
): Promise<{ readonly path: string; readonly metaData: AgentMetaData }> {
  const name = formatAgentName(agent);
  if (agent.class !== "ocf") {
    throw usageError(`${name} has no meta-data`, "only OCF agents provide meta-data");
  }
  const path = findAgent(agent);
  if (path instanceof Error) {
    const known = listOcfAgents();
    const type = closest(agent.type, [...new Set(known.map((each) => each.type))]);
    const near = known.find((each) => each.type === type);
    const hint =
      near === undefined ? "paceline agent list" : `did you mean ${formatAgentName(near)}?`;
    throw new CliError("UNKNOWN_AGENT", path.message, hint);
  }
  const answer = await readMetaData(agent);
  if ("error" in answer) {
    throw new CliError("BAD_META_DATA", `${name} returns no meta-data: ${answer.error}`, path);
  }
  const parsed = parseMetaData(answer.xml);
  if (!parsed.ok) {
    throw new CliError("BAD_META_DATA", `${name} has faulty meta-data: ${parsed.error}`, path);
  }
  return { path, metaData: parsed.metaData };
}

/**
 * Parses an agent name as a definition does: `vip` is `ocf:paceline:vip`, and `ocf:TYPE` is
 * `ocf:heartbeat:TYPE`.
 */
export function readName(given: string): AgentName {
  const parts = given.replace("::", ":").split(":");
  if (parts.length > 3 || parts.some((part) => part === "")) {
    throw usageError(
      `${given} is not the name of an agent`,
      "vip, ocf:heartbeat:IPaddr2, systemd:nginx",
    );
  }
  const [first = "", second = "", third] = parts;
  if (parts.length === 1) return { class: "ocf", provider: "paceline", type: first };
  if (third !== undefined) return { class: first, provider: second, type: third };
  return first === "ocf"
    ? { class: "ocf", provider: "heartbeat", type: second }
    : { class: first, type: second };
}
