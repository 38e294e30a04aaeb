import { isTrue } from "../core/written-boolean.ts";
import { overrideId } from "../model/cluster/override-id.ts";
import { isTargeted, siteOf, siteTarget } from "../model/definition/node-sites.ts";
import {
  authorOf,
  type Helper,
  type HelperContext,
  localNode,
  noSuch,
  unsupported,
  usage,
} from "./helper-context.ts";
import { type OptionTable, parseOptions } from "./helper-options.ts";

const CRM_STANDBY: OptionTable = {
  node: ["value", "N", "node", "U", "uname"],
  update: ["value", "v", "update"],
  delete: ["flag", "D", "delete"],
  query: ["flag", "G", "query"],
  quiet: ["flag", "q", "quiet", "Q"],
  lifetime: ["value", "l", "lifetime"],
  unsupported: ["flag", "i", "id"],
  verbose: ["flag", "V", "verbose"],
};

/** `crm_standby`: manages an ordinary standby override or, until the next reboot, an attribute. */
export const crmStandby: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_STANDBY);
  const action = options.last("update", "delete", "query");
  const value =
    action === "update" ? options.get("update") : action === "delete" ? "off" : undefined;
  const node = options.get("node") ?? (await localNode(context));
  const lifetime = options.get("lifetime");
  const isTransient = lifetime !== undefined && lifetimeScope(lifetime) === "transient";
  const attribute = { method: "attribute", name: "standby", scope: "transient", node } as const;
  if (action === "delete" && (isTransient || lifetime === undefined)) {
    await context.ask({ ...attribute, action });
  } else if (isTransient && value !== undefined) {
    await context.ask({ ...attribute, action: "set", value });
  }
  if (isTransient && value !== undefined) return 0;
  return await answerStandby(context, { node, value, quiet: options.has("quiet") });
};

export function lifetimeScope(lifetime: string): "transient" | "permanent" {
  if (lifetime.toLowerCase() === "reboot") return "transient";
  if (lifetime.toLowerCase() === "forever") return "permanent";
  throw usage(`the lifetime must be reboot or forever, not ${lifetime}`);
}

/** Sets or clears standby. Without a value, prints the current state. */
export async function answerStandby(
  context: HelperContext,
  wanted: { readonly node: string; readonly value: string | undefined; readonly quiet: boolean },
): Promise<number> {
  const { node, value, quiet } = wanted;
  const id = overrideId("standby", node);
  if (value === undefined) {
    const { overrides, nodes } = await context.ask({ method: "status" });
    const found = nodes.find(({ name }) => name === node);
    if (found === undefined) throw noSuch();
    const isOn =
      overrides.some(({ kind, target }) => kind === "standby" && isTargeted(target, found)) ||
      isTrue(found.attributes["standby"]);
    const state = isOn ? "on" : "off";
    context.out(quiet ? `${state}\n` : `scope=nodes  name=standby value=${state}\n`);
  } else if (isTrue(value)) {
    const override = { id, kind: "standby", target: node, author: authorOf(context) } as const;
    await context.ask({ method: "override-set", override });
  } else {
    await context.ask({ method: "override-remove", ids: [id] });
    const { overrides, nodes } = await context.ask({ method: "status" });
    const site = siteOf(nodes, node);
    if (site !== undefined && overrides.some(({ target }) => target === siteTarget(site)))
      throw unsupported(`ending the standby of site ${site} for one node`);
  }
  return 0;
}
