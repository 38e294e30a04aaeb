import { createHash } from "node:crypto";
import type { OperationRequest, StartedResource } from "../../model/agents/operation.ts";
import { digestText } from "../../model/agents/parameter-digest.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { parseGuardList, unquoted } from "./guardian-lines.ts";

const PARAMETER = "OCF_RESKEY_";
const COMMAND = "OCF_RESKEY_command";
const META = "CRM_meta_";

/** Reconstructs the started resources from the guardian's list of stop commands. */
export function startedByGuardList(text: string): StartedResource[] {
  const stops = [...parseGuardList(text)].reverse();
  return stops.flatMap(([resource, words], index) => {
    const request = requestOf(resource, unquoted(words));
    // The list is in stop order, the reverse of the start order.
    return request === undefined ? [] : [{ request, order: index + 1, promoted: false }];
  });
}

/** TIMEOUT-SECONDS RESOURCE ADDRESSES NAME=VALUE... -- COMMAND... (agents/lib/guardian) */
function requestOf(resource: string, words: readonly string[]): OperationRequest | undefined {
  const end = words.indexOf("--");
  if (end < 3) return undefined;
  const env = new Map(
    words.slice(3, end).map((word) => {
      const at = word.indexOf("=");
      return [word.slice(0, at), word.slice(at + 1)] as const;
    }),
  );
  const agent = agentOf(env, words.slice(end + 1));
  if (agent === undefined) return undefined;
  // This parameter was derived from the agent type (plainCommand in agent-lookup.ts).
  if (agent.class === "exec" && env.get(COMMAND) === agent.type) env.delete(COMMAND);
  const given = [...env].filter(([name]) => name.startsWith(PARAMETER));
  const named = given.map(([name, value]) => [name.slice(PARAMETER.length), value] as const);
  const params = named.filter(([name]) => !name.startsWith(META) && name !== "crm_feature_set");
  const text = digestText(new Map(params));
  return {
    key: "local:guardian",
    term: 0,
    resource,
    agent,
    operation: "start",
    intervalMs: 0,
    timeoutMs: Number(words[0]) * 1000,
    startDelayMs: 0,
    params: Object.fromEntries(params),
    meta: Object.fromEntries(named.filter(([name]) => name.startsWith(META))),
    expectedRc: 0,
    digest: createHash("md5").update(text).digest("hex"),
    fatalFailure: false,
  };
}

/** The inverse of lookUpAgent: derives the agent class from the command. */
function agentOf(
  env: ReadonlyMap<string, string>,
  [file = "", , target = ""]: readonly string[],
): AgentName | undefined {
  const type = env.get("OCF_RESOURCE_TYPE");
  const provider = env.get("OCF_RESOURCE_PROVIDER");
  if (type === undefined) return undefined;
  if (provider !== undefined) return { class: "ocf", provider, type };
  if (file.endsWith("/lib/systemd-unit")) return { class: "systemd", type };
  if (file.endsWith("/lib/init-script")) {
    return { class: target.startsWith("/etc/ha.d/") ? "heartbeat" : "lsb", type };
  }
  return { class: file.includes("/resource.d/") ? "ocf" : "exec", type };
}
