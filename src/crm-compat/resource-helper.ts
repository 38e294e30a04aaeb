import { overrideId } from "../model/cluster/override-id.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { INFINITY_SCORE } from "../model/definition/score.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import {
  authorOf,
  HELPER_EXIT,
  type Helper,
  type HelperContext,
  HelperError,
  localNode,
  noSuch,
  usage,
} from "./helper-context.ts";
import { type OptionTable, type ParsedOptions, parseOptions } from "./helper-options.ts";
import { isUnlocated } from "./node-helper.ts";

const CRM_RESOURCE: OptionTable = {
  resource: ["value", "r", "resource"],
  node: ["value", "N", "node", "H", "host-uname"],
  locate: ["flag", "W", "locate"],
  ban: ["flag", "B", "ban"],
  clear: ["flag", "U", "clear"],
  cleanup: ["flag", "C", "cleanup", "refresh"],
  "list-operations": ["flag", "O", "list-operations"],
  "get-parameter": ["value", "g", "get-parameter"],
  "set-parameter": ["value", "p", "set-parameter"],
  "delete-parameter": ["value", "d", "delete-parameter"],
  quiet: ["flag", "Q", "quiet"],
  ignored: ["flag", "V", "verbose", "f", "force"],
  utilization: ["flag", "z", "utilization"],
  meta: ["flag", "m", "meta"],
  value: ["value", "v", "parameter-value"],
  values: ["value", "t", "T"],
  unsupported: ["flag", "n", "operation", "I", "interval", "u", "lifetime", "promoted", "master"],
};

/** `crm_resource`, as far as agents use it. */
export const crmResource: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_RESOURCE);
  const actions = ["locate", "ban", "clear", "cleanup", "list-operations"];
  const action = options.last(
    ...[...actions, "get-parameter", "set-parameter", "delete-parameter"],
  );
  switch (action) {
    case "locate":
      return locate(context, await context.ask({ method: "status" }), options);
    case "ban":
      return await ban(context, options);
    case "clear":
      return await clear(context, options);
    case "cleanup":
      return await cleanup(context, options);
    case "list-operations":
      return await listOperations(context, options);
    case "get-parameter":
      return await getParameter(context, options);
    case undefined:
      throw usage("what is to be done?");
    default:
      if (options.has("utilization")) return await confirmUtilization(context, options, action);
      throw new HelperError(
        HELPER_EXIT.unimplemented,
        "resources are changed in cluster.yaml only: paceline config edit",
      );
  }
};

function resourceOf(options: ParsedOptions): string {
  const resource = options.get("resource");
  if (resource === undefined) throw usage("which resource? Use --resource");
  return resource;
}

function instancesOf({ resources }: StatusReport, name: string): ResourceReport[] {
  const found = resources.filter((each) =>
    [each.id, each.resource, each.clone, each.group].includes(name),
  );
  if (found.length === 0) throw noSuch();
  return found;
}

async function getParameter(context: HelperContext, options: ParsedOptions): Promise<number> {
  const section = (["meta", "utilization"] as const).find((each) => options.has(each)) ?? "params";
  const name = options.get("get-parameter") ?? "";
  const resource = resourceOf(options);
  const { value } = await context.ask({ method: "setting", section, name, resource });
  if (value === null) throw noSuch();
  context.out(`${value}\n`);
  return 0;
}

/**
 * Succeeds if the definition already has the requested utilization. Agents may not change it, because
 * a new value can stop or move resources without the review that an edit gets.
 */
async function confirmUtilization(
  context: HelperContext,
  options: ParsedOptions,
  action: string,
): Promise<number> {
  const name = options.get(action) ?? "";
  const resource = resourceOf(options);
  const wanted = action === "delete-parameter" ? null : options.get("value");
  if (wanted === undefined) throw usage("which value? Use --parameter-value");
  const { value } = await context.ask({
    method: "setting",
    section: "utilization",
    name,
    resource,
  });
  if (value === wanted) return 0;
  const id = resourceIdOf(resource);
  const edit =
    wanted === null
      ? `remove ${name} from the utilization of ${id}`
      : `give ${id} utilization: { ${name}: ${wanted} }`;
  const message = `agents cannot change utilization: ${edit} with \`paceline config edit\`, or disable the update in the agent's parameters`;
  throw new HelperError(HELPER_EXIT.unimplemented, message);
}

/** The node that a ban without --node means: the only one that runs the resource, or has it promoted. */
function currentNode(report: StatusReport, resource: string): string {
  const rows = instancesOf(report, resource);
  const promoted = rows.filter(({ role }) => role === "Promoted");
  const [node, another] = new Set(
    (promoted.length > 0 ? promoted : rows).flatMap(({ nodes }) => nodes),
  );
  if (node !== undefined && another === undefined) return node;
  throw usage(`${resource} is not active on exactly one node. Use --node`);
}

function locate(context: HelperContext, report: StatusReport, options: ParsedOptions): number {
  const resource = resourceOf(options);
  const instances = instancesOf(report, resource);
  const active = instances.filter((each) => each.nodes.length > 0);
  if (active.length === 0 && instances.some(isUnlocated)) {
    const message = `not connected to every node on which ${resource} may run`;
    throw new HelperError(HELPER_EXIT.disconnected, message);
  }
  if (options.has("quiet")) {
    for (const node of new Set(active.flatMap(({ nodes }) => nodes))) context.out(`${node}\n`);
    return 0;
  }
  if (active.length === 0) context.out(`resource ${resource} is NOT running\n`);
  for (const { nodes, role } of active) {
    const suffix = role === "Promoted" ? " Promoted" : "";
    for (const node of nodes) {
      context.out(`resource ${resource} is running on: ${node}${suffix}\n`);
    }
  }
  return 0;
}

async function ban(context: HelperContext, options: ParsedOptions): Promise<number> {
  const asked = resourceIdOf(resourceOf(options));
  const report = await context.ask({ method: "status" });
  const target = cloneAround(report, asked) ?? asked;
  const node = options.get("node") ?? currentNode(report, target);
  const id = overrideId("ban", target, node);
  const override = { id, kind: "ban", target, node, author: authorOf(context) } as const;
  await context.ask({ method: "override-set", override });
  return 0;
}

/** As in Pacemaker, a ban of a cloned resource applies to its clone. */
function cloneAround(report: StatusReport, id: string): string | undefined {
  return instancesOf(report, id)[0]?.clone ?? undefined;
}

async function clear(context: HelperContext, options: ParsedOptions): Promise<number> {
  const asked = resourceIdOf(resourceOf(options));
  const node = options.get("node");
  const report = await context.ask({ method: "status" });
  const { overrides } = report;
  const targets = [asked, cloneAround(report, asked)];
  const mine = overrides.filter(
    (each) =>
      (each.kind === "ban" || each.kind === "migrate") &&
      targets.includes(each.target) &&
      (node === undefined || each.node === node),
  );
  if (mine.length === 0) return 0;
  await context.ask({ method: "override-remove", ids: mine.map((each) => each.id) });
  return 0;
}

async function cleanup(context: HelperContext, options: ParsedOptions): Promise<number> {
  const resource = options.get("resource");
  const node = options.get("node");
  await context.ask({
    method: "cleanup",
    ...(resource === undefined ? {} : { resource }),
    ...(node === undefined ? {} : { node }),
  });
  return 0;
}

const PENDING = { intervalMs: 0, details: "call=-1, rc=193", state: "pending" };

/** Lists the last result of each operation, oldest first, and then the operations in progress. */
async function listOperations(context: HelperContext, options: ParsedOptions): Promise<number> {
  const { runs = [] } = await context.ask({ method: "explain" });
  const report = await context.ask({ method: "status" });
  const only = options.get("node");
  if (only !== undefined && !report.nodes.some(({ name }) => name === only)) throw noSuch();
  const rows = options.has("resource")
    ? instancesOf(report, resourceOf(options))
    : report.resources;
  const completed = runs.toReversed().map((run) => ({
    ...run,
    details: `rc=${run.rc}, exec=${Math.round(run.tookMs ?? 0)}ms`,
    state: run.result === "timed out" ? "Timed Out" : "complete",
  }));
  const pending = report.transition.running.map((action) => ({ ...action, ...PENDING }));
  for (const each of [...completed, ...pending]) {
    const { resource, node } = each;
    const own = rows.filter((row) => row.resource === resourceIdOf(resource ?? ""));
    if (own[0] === undefined || (only ?? node) !== node) continue;
    const role = own.find(({ nodes }) => nodes.includes(node))?.role ?? "Stopped";
    const call = `${resource}_${each.operation}_${each.intervalMs} (node=${node}, ${each.details})`;
    context.out(`${resource}\t(${own[0].agent}):\t ${role}: ${call}: ${each.state}\n`);
  }
  return 0;
}

const CRM_FAILCOUNT: OptionTable = {
  resource: ["value", "r", "resource-id", "resource"],
  node: ["value", "N", "node", "U", "uname"],
  query: ["flag", "G", "query"],
  delete: ["flag", "D", "delete"],
  update: ["value", "v", "update"],
  quiet: ["flag", "q", "quiet", "Q"],
  unsupported: ["flag", "n", "operation", "I", "interval", "i", "attr-id"],
  ignored: ["flag", "V", "verbose"],
};

/** `crm_failcount`: how often a resource has failed on a node. */
export const crmFailcount: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_FAILCOUNT);
  const resource = options.get("resource") ?? context.env["OCF_RESOURCE_INSTANCE"];
  if (resource === undefined) throw usage("of which resource? Use --resource");
  const node = options.get("node") ?? (await localNode(context));
  const action = options.last("query", "delete", "update");
  if (action === "delete" || options.get("update") === "0") {
    await context.ask({ method: "cleanup", resource, node });
    return 0;
  }
  if (action === "update") throw usage("a failcount can only be set to 0");
  const report = await context.ask({ method: "status" });
  if (!report.nodes.some(({ name }) => name === node)) throw noSuch();
  const count = instancesOf(report, resource)
    .flatMap((each) => each.failcounts)
    .filter((each) => each.node === node)
    .reduce((sum, each) => Math.max(sum, each.count), 0);
  const value = count >= INFINITY_SCORE ? "INFINITY" : String(count);
  const text = options.has("quiet")
    ? value
    : `scope=status  name=fail-count-${resource} value=${value}`;
  context.out(`${text}\n`);
  return 0;
};
