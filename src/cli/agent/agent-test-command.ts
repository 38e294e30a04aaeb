import { hostname } from "node:os";
import { checkForeignParams } from "../../config/checks/agent-param-checks.ts";
import { SourceText } from "../../config/yaml/source-text.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { hostEnvironment } from "../../io/agents/environment-file.ts";
import { AgentExecutor } from "../../io/executor/agent-executor.ts";
import { packageFile } from "../../io/package-files.ts";
import { ocfEnvironment } from "../../lrm/ocf-environment.ts";
import { agentExitReason } from "../../lrm/ocf-outcome.ts";
import type { AgentMetaData } from "../../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { AgentOutcome } from "../../model/agents/operation.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { describeAgent, readName } from "./agent-command.ts";
import {
  judge,
  lastSteps,
  PROBE,
  type StepResult,
  stepsOf,
  type TrialStep,
} from "./agent-trial.ts";
import { type TestedResource, testedResource } from "./tested-resource.ts";
import { withResourceInMaintenance } from "./trial-guard.ts";

const HELPERS = packageFile("agents/helpers");
const OCF_ROOT = "/usr/lib/ocf";
/** The same minimum as for an operation that has no timeout in the definition. */
const TIMEOUT_MIN_MS = 20_000;
const RESOURCE = "agent-test";

/** The meta attributes of a promotable clone with one instance. */
const PROMOTABLE: Params = {
  ...{ CRM_meta_clone: "0", CRM_meta_clone_max: "1", CRM_meta_clone_node_max: "1" },
  ...{ CRM_meta_globally_unique: "false", CRM_meta_notify: "true", CRM_meta_promotable: "true" },
  ...{ CRM_meta_promoted_max: "1", CRM_meta_promoted_node_max: "1" },
  ...{ CRM_meta_master_max: "1", CRM_meta_master_node_max: "1" },
};

/** Only one machine is available, so it is both source and target of a migration. */
function toItself(node: string): Params {
  return { CRM_meta_migrate_source: node, CRM_meta_migrate_target: node };
}

type Params = Readonly<Record<string, string>>;

export interface TestOptions {
  /** Use the agent and parameters of this resource. */
  readonly resource?: string;
  /** Read the resource from this file instead of the active definition. */
  readonly file?: string;
  readonly yes?: boolean;
}

/**
 * `paceline agent test AGENT [NAME=VALUE …]`: runs an agent through a resource's life cycle on this
 * machine, and explains how a cluster would react to each result. A resource that is already
 * running is not touched.
 */
export async function testAgent(
  context: CliContext,
  words: readonly string[],
  { resource, file, yes = false }: TestOptions,
): Promise<ExitCode> {
  if (resource !== undefined) {
    const tested = await testedResource(context, resource, file);
    const params = { ...tested.params, ...readParams(words) };
    const use = () => tryOut(context, { ...tested, params });
    return await withResourceInMaintenance(context, resource, yes, use);
  }
  const [given, ...written] = words;
  if (given === undefined || file !== undefined) {
    const hint = "paceline agent test vip ip=10.0.0.100/24, or: paceline agent test --resource web";
    throw usageError("no agent or resource was given", hint);
  }
  return await tryOut(context, {
    id: RESOURCE,
    agent: readName(given),
    params: readParams(written),
  });
}

type Tested = Omit<TestedResource, "meta" | "node"> & Partial<TestedResource>;

async function tryOut(
  context: CliContext,
  { id, agent, params, meta: defined, node = hostname() }: Tested,
): Promise<ExitCode> {
  for (const warning of hostEnvironment().warnings) context.err(`warning: ${warning}\n`);
  const given = formatAgentName(agent);
  const { metaData } = await describeAgent(agent);
  const timeouts = new Map(
    metaData.actions.map(({ name, timeout }) => [name, parseDuration(timeout ?? "") ?? 0]),
  );
  const required = requiredOf(given, metaData, params);
  adviseOnParams(context, agent, params, metaData);
  // A defined resource is promoted only if it is promotable.
  const isPromotable = defined === undefined || defined["CRM_meta_promoted_max"] !== undefined;
  const unused = isPromotable ? [] : ["promote", "demote", "notify"];
  const actions = new Set([...timeouts.keys()].filter((name) => !unused.includes(name)));
  const meta = { ...(actions.has("promote") ? PROMOTABLE : {}), ...defined };
  const results: StepResult[] = [];
  const run = async (step: TrialStep): Promise<boolean> => {
    const timeoutMs = Math.max(TIMEOUT_MIN_MS, timeouts.get(step.action) ?? 0);
    const own = Object.entries(params).filter(([name]) => step.without?.includes(name) !== true);
    const order = { agent, action: step.action, params: Object.fromEntries(own), timeoutMs };
    const migration = step.action.startsWith("migrate") ? toItself(node) : {};
    const outcome = await runAction({
      ...order,
      node,
      resource: id,
      meta: { ...meta, ...migration },
    });
    const result = judge(step, outcome, agentExitReason(outcome.stderr));
    results.push(result);
    if (!context.json) context.out(describe(context, result));
    return result.ok || step.isVital !== true;
  };
  // If the probe finds the resource running, it is in use and must not be touched.
  if (await run(PROBE)) {
    for (const step of stepsOf(actions, required)) {
      if (await run(step)) continue;
      for (const last of lastSteps()) await run(last);
      break;
    }
  }
  const failed = results.filter(({ ok }) => !ok).length;
  if (context.json)
    printJson(context, { agent: formatAgentName(agent), ok: failed === 0, steps: results });
  else context.out(`${results.length - failed} of ${results.length} steps as OCF 1.1 requires\n`);
  return failed === 0 ? EXIT.ok : EXIT.failed;
}

/** Returns the names of the required parameters; throws if one is missing. */
function requiredOf(given: string, { parameters }: AgentMetaData, params: Params): string[] {
  const required = parameters.filter((each) => each.required).map(({ name }) => name);
  const missing = required.filter((name) => params[name] === undefined);
  if (missing.length === 0) return required;
  const hint = `paceline agent test ${given} ${missing.map((name) => `${name}=…`).join(" ")}`;
  throw usageError(`${given} needs ${missing.join(", ")}`, hint);
}

function readParams(written: readonly string[]): Params {
  const pairs = written.map((pair) => {
    const at = pair.indexOf("=");
    if (at < 1)
      throw usageError(`${pair} is not a parameter`, "write NAME=VALUE, such as ip=10.0.0.100");
    return [pair.slice(0, at), pair.slice(at + 1)] as const;
  });
  return Object.fromEntries(pairs);
}

interface ActionRun {
  readonly node: string;
  readonly resource: string;
  readonly agent: AgentName;
  readonly action: string;
  readonly params: Params;
  readonly timeoutMs: number;
  readonly meta: Params;
}

function runAction({ meta, node, ...run }: ActionRun): Promise<AgentOutcome> {
  const installation = {
    node,
    ocfRoot: OCF_ROOT,
    helperDir: HELPERS,
    nodeJs: process.execPath,
  };
  const input = { ...run, operation: run.action, intervalMs: 0, meta };
  return new Promise((resolve) => {
    const executor = new AgentExecutor({
      helperDir: HELPERS,
      onDone: (_, outcome) => resolve(outcome),
    });
    const env = ocfEnvironment(installation, input);
    executor.run({ ...run, runId: 1, env });
  });
}

function describe({ paint }: CliContext, result: StepResult): string {
  const { action, when, ok, durationMs, said, otherwise } = result;
  const what = `${action}${when === "" ? "" : ` ${when}`} (${durationMs} ms)`;
  if (ok) return `${paint("green", "✓")} ${what}\n`;
  return `${paint("red", "✗")} ${what}: ${said}\n  → ${otherwise}\n`;
}

const NOWHERE = { start: 0, end: 0 };

/** Prints the warnings of `config check` for parameters given on the command line. */
function adviseOnParams(
  context: CliContext,
  agent: AgentName,
  params: Readonly<Record<string, string>>,
  metaData: AgentMetaData,
): void {
  const written = Object.entries(params).map(
    ([name, text]) => [name, { text, span: NOWHERE, keySpan: NOWHERE }] as const,
  );
  const use = { id: agent.type, agent, isTemplate: false, span: NOWHERE, operations: [] };
  const uses = [{ ...use, params: new Map(written) }];
  for (const { message, hint } of checkForeignParams(uses, () => metaData, new SourceText(""))) {
    context.err(`warning: ${message}\n  hint: ${hint}\n`);
  }
}
