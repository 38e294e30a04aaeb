import { nodeNumber } from "../core/node-number.ts";
import type { AgentCommand, OperationRequest } from "../model/agents/operation.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";
import { EXIT_REASON } from "./ocf-outcome.ts";

/** The settings of this installation that every agent receives. */
export interface AgentEnvironment {
  readonly node: string;
  /** Where OCF agents live; /usr/lib/ocf by the standard. */
  readonly ocfRoot: string;
  /** The directory of the helper commands (crm_attribute, crm_master …). */
  readonly helperDir?: string;
  /** The program that runs the helper commands. */
  readonly nodeJs?: string;
  /** The daemon's run directory: the helper commands find its control socket there. */
  readonly runDir?: string;
  /** Agents are asked for their meta-data, so that a change may be a reload instead of a restart. */
  readonly askAgents?: boolean;
  /** Addresses expire after this time unless the daemon renews them. */
  readonly addressLifetimeSeconds?: number;
  /** The daemon watches links itself, so agents need not fail when one is down. */
  readonly watchesLinks?: () => boolean;
  /** The resource is not the cluster's, so a probe must change nothing. */
  readonly isObserving?: () => boolean;
  /** This node's `id` in the definition. */
  readonly nodeId?: () => string | undefined;
}

/** The fields of a run that determine its environment. */
export interface EnvironmentInput {
  readonly resource: string;
  readonly agent: AgentName;
  readonly operation: string;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly params: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
}

/** Agents use this version to detect features of the cluster manager (new role names: 3.10 and later). */
const CRM_FEATURE_SET = "3.19.0";

/** The agent run that a request asks for. */
export function agentCommand(
  installation: AgentEnvironment,
  runId: number,
  request: OperationRequest,
): AgentCommand {
  const { agent, operation, resource, params, timeoutMs, expectedRc, isRetry } = request;
  const action = operation === "restore" ? "start" : operation;
  const env = ocfEnvironment(installation, { ...request, operation: action });
  const command = { runId, agent, action, resource, env, params, timeoutMs, expectedRc };
  return isRetry === true ? { ...command, isRetry } : command;
}

/**
 * The environment of an agent: OCF Resource Agent API 1.1, "Parameters and special parameters",
 * plus the HA_ variables which the resource-agents tree takes from its shell library when unset.
 */
export function ocfEnvironment(
  installation: AgentEnvironment,
  input: EnvironmentInput,
): Record<string, string> {
  const standard = {
    OCF_ROOT: installation.ocfRoot,
    OCF_RA_VERSION_MAJOR: "1",
    OCF_RA_VERSION_MINOR: "1",
    // The shell library has a default, but linbit's drbd agent reports no reason without this variable.
    OCF_EXIT_REASON_PREFIX: EXIT_REASON,
    OCF_RESOURCE_INSTANCE: input.resource,
    OCF_RESOURCE_TYPE: input.agent.type,
    ...(input.agent.provider === undefined ? {} : { OCF_RESOURCE_PROVIDER: input.agent.provider }),
  };
  // Faster than an object literal, where V8 makes a runtime call for each property after a spread.
  return Object.assign(
    heartbeatVariables(installation, input.agent),
    pacelineVariables(installation),
    standard,
    { OCF_RESKEY_crm_feature_set: CRM_FEATURE_SET },
    linkVariables(installation, input),
    parameterVariables(input.params),
    metaVariables(installation, input),
  );
}

/** These agents expect system programs (clvmd, sm-notify) in HA_SBIN_DIR, and use no helpers. */
const USE_SYSTEM_PROGRAMS: ReadonlySet<string> = new Set(["clvm", "nfsnotify"]);

/**
 * Sets no more than Pacemaker does. Agents use HA_VARRUN (default /var/run) to decide whether they
 * may create a directory, and HA_LOGTAG would hide the resource name in logs.
 */
function heartbeatVariables(
  { helperDir }: AgentEnvironment,
  agent: AgentName,
): Record<string, string> {
  const usesHelpers = !USE_SYSTEM_PROGRAMS.has(agent.type);
  return {
    HA_RSCTMP: "/run/resource-agents",
    HA_LOGD: "no",
    HA_debug: "0",
    HA_LOGFACILITY: "daemon",
    // Agents call "${HA_SBIN_DIR}/crm_master": the helpers must be found there.
    ...(helperDir === undefined || !usesHelpers ? {} : { HA_SBIN_DIR: helperDir }),
  };
}

function pacelineVariables(installation: AgentEnvironment): Record<string, string> {
  return {
    PACELINE_NODE: installation.node,
    ...(installation.isObserving?.() ? { PACELINE_OBSERVING: "true" } : {}),
    ...(installation.addressLifetimeSeconds
      ? { PACELINE_ADDRESS_LIFETIME: String(installation.addressLifetimeSeconds) }
      : {}),
    ...(installation.runDir === undefined ? {} : { PACELINE_RUN_DIR: installation.runDir }),
    ...(installation.nodeJs === undefined ? {} : { PACELINE_NODEJS: installation.nodeJs }),
  };
}

/**
 * Disables the link checks of agents, because a lost link is a temporary fault of the node, not a
 * resource failure. Parameters in the definition take precedence. IPaddr2 checks the link by
 * default since resource-agents 4.17.
 */
function linkVariables(
  { watchesLinks }: AgentEnvironment,
  { agent }: EnvironmentInput,
): Record<string, string> {
  if (watchesLinks?.() !== true) return {};
  const isTheirs = agent.provider === "heartbeat" && agent.type === "IPaddr2";
  return {
    PACELINE_LINKS: "watched",
    ...(isTheirs ? { OCF_RESKEY_check_link_status: "false" } : {}),
  };
}

function parameterVariables(params: Readonly<Record<string, string>>): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [name, value] of Object.entries(params)) {
    if (!isUsable(name, value)) continue;
    // The one parameter that goes unprefixed (OCF 1.1, "Check levels").
    if (name === "OCF_CHECK_LEVEL") variables["OCF_CHECK_LEVEL"] = value;
    variables[`OCF_RESKEY_${name}`] = value;
  }
  return variables;
}

function metaVariables(
  installation: AgentEnvironment,
  input: EnvironmentInput,
): Record<string, string> {
  const variables: Record<string, string> = {
    OCF_RESKEY_CRM_meta_timeout: String(input.timeoutMs),
    OCF_RESKEY_CRM_meta_interval: String(input.intervalMs),
    OCF_RESKEY_CRM_meta_name: input.operation,
    OCF_RESKEY_CRM_meta_on_node: installation.node,
    OCF_RESKEY_CRM_meta_on_node_uuid: String(
      nodeNumber(installation.node, installation.nodeId?.()),
    ),
  };
  for (const [name, value] of Object.entries(input.meta)) {
    if (isUsable(name, value)) variables[`OCF_RESKEY_${name.replaceAll("-", "_")}`] = value;
  }
  return variables;
}

/** A name with "=" or a NUL anywhere can't be put into an environment. */
function isUsable(name: string, value: string): boolean {
  return name !== "" && !name.includes("=") && !name.includes("\0") && !value.includes("\0");
}
