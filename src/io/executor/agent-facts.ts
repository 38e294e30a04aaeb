import { parseMetaData } from "../../lrm/ocf-metadata.ts";
import type { AgentMetaData } from "../../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { AgentPaths } from "../agents/agent-lookup.ts";
import { hostEnvironment } from "../agents/environment-file.ts";
import { runTool } from "../process/run-tool.ts";
import { findAgent, readMetaData } from "./agent-catalog.ts";

const AT_ONCE = 4;
/** The time limit for all agents together, because validating a file waits for them. */
const PATIENCE_MS = 10_000;
const META_DATA_MAX = 512 * 1024;

/**
 * Reads the meta-data of installed agents, keyed by their names in a definition. Runs each agent
 * once, and no other action. Omits agents that are missing or give no valid answer.
 */
export async function readAgentFacts(
  agents: readonly AgentName[],
  given: Partial<AgentPaths> & { readonly path?: string } = {},
): Promise<ReadonlyMap<string, AgentMetaData>> {
  const asked = new Map(
    agents.filter(describesItself).map((each) => [formatAgentName(each), each]),
  );
  const found = new Map<string, AgentMetaData>();
  const queue = [...asked];
  const end = performance.now() + PATIENCE_MS;
  const work = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      if (performance.now() > end) return;
      const [name, agent] = next;
      const xml =
        agent.class === "ocf" ? await ocfText(agent, given) : await fenceText(agent, given);
      const parsed = xml === undefined ? undefined : parseMetaData(xml);
      if (parsed?.ok) found.set(name, parsed.metaData);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return found;
}

function describesItself({ class: agentClass, type }: AgentName): boolean {
  return agentClass === "ocf" || (agentClass === "stonith" && /^fence_[\w-]+$/.test(type));
}

async function ocfText(agent: AgentName, paths: Partial<AgentPaths>): Promise<string | undefined> {
  if (findAgent(agent, paths) instanceof Error) return undefined;
  const answer = await readMetaData(agent, paths);
  return "xml" in answer ? answer.xml : undefined;
}

/** Fence agents read their action from standard input. */
async function fenceText(
  { type }: AgentName,
  { path = hostEnvironment().variables.PATH }: { readonly path?: string },
): Promise<string | undefined> {
  const { ok, stdout } = await runTool([type], {
    env: { ...hostEnvironment().variables, PATH: path, LANG: "C.UTF-8" },
    stdin: { text: "action=metadata\n" },
    timeoutMs: PATIENCE_MS,
    killSignal: "SIGKILL",
    outputMax: META_DATA_MAX,
  });
  return ok ? stdout : undefined;
}
