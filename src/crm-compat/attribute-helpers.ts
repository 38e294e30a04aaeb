import { parseDuration } from "../core/written-duration.ts";
import { optionAttribute } from "../model/agents/agent-report.ts";
import type { AttributeAnswer, AttributeScope } from "../model/reports/control.ts";
import {
  HELPER_EXIT,
  type Helper,
  type HelperContext,
  HelperError,
  localNode,
  noSuch,
  unsupported,
  usage,
} from "./helper-context.ts";
import { type OptionTable, type ParsedOptions, parseOptions } from "./helper-options.ts";
import { answerStandby, lifetimeScope } from "./standby-helper.ts";

const CRM_ATTRIBUTE: OptionTable = {
  name: ["value", "n", "name", "attr-name"],
  node: ["value", "N", "node", "U", "uname"],
  resource: ["value", "r", "resource"],
  update: ["value", "v", "update", "attr-value"],
  delete: ["flag", "D", "delete"],
  query: ["flag", "G", "query", "get-value"],
  quiet: ["flag", "q", "quiet", "Q"],
  lifetime: ["value", "l", "lifetime"],
  type: ["value", "t", "type"],
  promotion: ["optional", "p", "promotion"],
  default: ["value", "d", "default"],
  unsupported: ["flag", "z", "utilization", "i", "id", "P", "pattern"],
  // All sets share one namespace.
  ignored: ["value", "s", "set-name"],
  verbose: ["flag", "V", "verbose", "!", "inhibit-policy-engine"],
};

/** Pacemaker's CIB section name for each scope. */
const PLACES: Readonly<Record<AttributeScope, string>> = {
  transient: "status",
  permanent: "nodes",
  cluster: "crm_config",
};

/** `crm_attribute`: node attributes, promotion scores, cluster-wide attributes. */
export const crmAttribute: Helper = async (context, args) =>
  await attribute(context, parseOptions(args, CRM_ATTRIBUTE), false);

/** `crm_master`, the older name of `crm_attribute --promotion`. */
export const crmMaster: Helper = async (context, args) =>
  await attribute(context, parseOptions(args, CRM_ATTRIBUTE), true);

async function attribute(
  context: HelperContext,
  options: ParsedOptions,
  promotion: boolean,
): Promise<number> {
  const isScore = promotion || options.has("promotion");
  const name = isScore ? scoreName(context, options) : options.get("name");
  if (name === undefined) throw usage("which attribute? Use --name");
  const scope = scopeOf(options, isScore);
  const action = options.last("update", "delete", "query");
  if (scope === "permanent" && name === "standby") {
    const value = action === "delete" ? "off" : newValue(options);
    const node = options.get("node") ?? (await localNode(context));
    return await answerStandby(context, { node, value, quiet: options.has("quiet") });
  }
  const given = await context.ask({
    method: "attribute",
    action: action === "update" ? "set" : action === "delete" ? "delete" : "get",
    name,
    scope,
    ...optional("value", newValue(options)),
    ...optional("node", options.get("node")),
  });
  if (action === "delete" && scope === "permanent") await requireDeleted(context, given);
  if (action === "update" || action === "delete") return 0;
  const known = (await configured(context, scope, given)) ?? given.value;
  const value = known ?? options.get("default");
  if (value === undefined) throw noSuch();
  const text = options.has("quiet") ? value : `scope=${PLACES[scope]}  name=${name} value=${value}`;
  context.out(`${text}\n`);
  return 0;
}

/** Deleting an agent's value uncovers the one in the definition. */
async function requireDeleted(
  context: HelperContext,
  { name, node }: AttributeAnswer,
): Promise<void> {
  const request = { method: "attribute", action: "get", name, scope: "permanent" } as const;
  const { value } = await context.ask({ ...request, ...optional("node", node ?? undefined) });
  if (value === null) return;
  throw new HelperError(
    HELPER_EXIT.error,
    `${name} is still set, because the definition has it; to remove it there: paceline node attribute ${node} ${name}=`,
  );
}

/** The value to set, if an update is the last action given. */
function newValue(options: ParsedOptions): string | undefined {
  if (options.last("update", "delete", "query") !== "update") return undefined;
  const value = options.get("update") ?? "";
  if (/^value\+[+=]/.test(value)) throw unsupported("incrementing an attribute");
  return value;
}

/** The value of an attribute that paceline keeps as a cluster option or an override. */
async function configured(
  context: HelperContext,
  scope: AttributeScope,
  { name, node }: AttributeAnswer,
): Promise<string | null> {
  if (scope === "cluster") return await clusterOption(context, name);
  if (scope !== "permanent" || name !== "maintenance") return null;
  const { overrides } = await context.ask({ method: "status" });
  return overrides.some(({ kind, target }) => kind === name && target === node) ? "true" : null;
}

/** Returns a cluster option by its Pacemaker name; null for any other attribute. */
async function clusterOption(context: HelperContext, name: string): Promise<string | null> {
  const asked = ["cluster-name", "stonith-enabled", "fencing-enabled", "no-quorum-policy"];
  if (!asked.includes(name)) {
    return (await context.ask({ method: "setting", section: "properties", name })).value;
  }
  const { cluster, fencing, quorum } = await context.ask({ method: "status" });
  if (name === "cluster-name") return cluster;
  return name === "no-quorum-policy" ? quorum.policy : String(fencing.enabled);
}

function scoreName(context: HelperContext, options: ParsedOptions): string {
  const named = options.get("promotion") || options.get("resource");
  const resource = named ?? context.env["OCF_RESOURCE_INSTANCE"];
  if (resource === undefined || resource === "") {
    throw usage("whose promotion score? OCF_RESOURCE_INSTANCE is not set");
  }
  return `master-${resource}`;
}

function scopeOf(options: ParsedOptions, isScore: boolean): AttributeScope {
  const lifetime = options.get("lifetime");
  if (lifetime !== undefined) return lifetimeScope(lifetime);
  switch (options.get("type")) {
    case "status":
      return "transient";
    case "nodes":
      return "permanent";
    case "crm_config":
      return "cluster";
    case undefined:
      if (isScore) return "transient";
      return options.has("node") ? "permanent" : "cluster";
    default:
      throw unsupported(`the attribute type ${options.get("type")}`);
  }
}

const ATTRD_UPDATER: OptionTable = {
  name: ["value", "n", "name"],
  node: ["value", "N", "node"],
  update: ["value", "U", "v", "update", "B", "update-both"],
  delete: ["flag", "D", "delete"],
  query: ["flag", "Q", "query"],
  all: ["flag", "A", "all"],
  refresh: ["flag", "R", "refresh"],
  "update-delay": ["flag", "Y", "update-delay"],
  delay: ["value", "d", "delay"],
  private: ["flag", "p", "private"],
  // In Pacemaker, these do not affect the value either.
  flags: ["flag", "q", "quiet", "V", "verbose"],
  values: ["value", "S", "section", "s", "set", "l", "t", "lifetime"],
  wait: ["optional", "W", "wait"],
  unsupported: ["flag", "z", "utilization", "P", "pattern"],
};

/** `attrd_updater`: transient attributes. */
export const attrdUpdater: Helper = async (context, args) => {
  const options = parseOptions(args, ATTRD_UPDATER);
  const action = options.last("update", "delete", "query", "refresh", "update-delay");
  if (options.get("wait") === "cluster") throw unsupported("--wait=cluster");
  if (action === "refresh") return 0;
  const name = options.get("name");
  if (name === undefined) throw usage("which attribute? Use --name");
  if (action === undefined) throw usage("what is to be done? Use --update, --delete or --query");
  const request = {
    method: "attribute",
    name,
    scope: "transient",
    ...optional("node", options.get("node")),
  } as const;
  if (action === "query") return await queryTransient(context, options, request);
  const change =
    action === "update"
      ? ({ action: "set", ...optional("value", newValue(options)) } as const)
      : ({ action: "delete" } as const);
  if (action === "update-delay" && !options.has("delay"))
    throw usage("--update-delay needs --delay");
  // A deletion must succeed for an offline node, where nothing can be set.
  for (const option of action === "delete" ? [] : storedOptions(options, name)) {
    await context.ask({ ...request, action: "set", ...option });
  }
  if (action !== "update-delay") await context.ask({ ...request, ...change });
  if (action === "delete") await recordDeletion(context, request);
  return 0;
};

interface TransientTarget {
  readonly method: "attribute";
  readonly name: string;
  readonly scope: "transient";
  readonly node?: string;
}

/** Pacemaker's attribute daemon keeps the name of a deleted attribute, so a query finds an empty value. */
async function recordDeletion(context: HelperContext, request: TransientTarget): Promise<void> {
  if (request.name.startsWith("paceline-")) return;
  const name = optionAttribute("delete", request.name);
  // The deletion has succeeded even if this is refused, as for an offline node.
  await context.ask({ ...request, action: "set", name, value: "true" }).catch(() => undefined);
}

/** The attributes that tell the DC about `--delay` and `--private`. */
function storedOptions(options: ParsedOptions, name: string): { name: string; value: string }[] {
  if (options.has("private")) return [{ name: optionAttribute("private", name), value: "true" }];
  const delay = options.get("delay");
  if (!delay) return [];
  const ms = parseDuration(delay);
  if (ms === undefined) throw usage(`the delay ${delay} is not a duration`);
  return [{ name: optionAttribute("delay", name), value: String(Math.ceil(ms)) }];
}

async function queryTransient(
  context: HelperContext,
  options: ParsedOptions,
  request: TransientTarget,
): Promise<number> {
  const get = async (node?: string): Promise<AttributeAnswer> => {
    const query = { ...request, action: "get", ...optional("node", node) } as const;
    const answer = await context.ask(query);
    if (answer.value !== null) return answer;
    const deleted = await context.ask({ ...query, name: optionAttribute("delete", request.name) });
    return deleted.value === null ? answer : { ...answer, value: "" };
  };
  const answers: AttributeAnswer[] = [];
  if (options.has("all")) {
    const { nodes } = await context.ask({ method: "status" });
    for (const { name } of nodes) answers.push(await get(name));
  } else answers.push(await get());
  const known = answers.filter((each) => each.value !== null);
  if (known.length === 0) throw noSuch();
  for (const { name, node, value } of known) {
    context.out(`name="${name}" host="${node}" value="${value}"\n`);
  }
  return 0;
}

function optional<Key extends string>(
  key: Key,
  value: string | undefined,
): Partial<Record<Key, string>> {
  return value === undefined ? {} : ({ [key]: value } as Record<Key, string>);
}
