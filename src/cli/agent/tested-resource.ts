import { loadDefinition } from "../../config/load-definition.ts";
import { ownNode, thisHost } from "../../io/host/own-node.ts";
import { withoutRunMeta } from "../../lrm/as-started.ts";
import { JOINED } from "../../model/cluster/cluster-status.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { plan } from "../../policy/make-plan.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { readDefinition } from "../common/definition-source.ts";

/** A resource as its agent sees it. */
export interface TestedResource {
  readonly id: string;
  readonly agent: AgentName;
  readonly params: Readonly<Record<string, string>>;
  readonly meta: Readonly<Record<string, string>>;
  /** This host's node name; undefined if the file does not list this host. */
  readonly node: string | undefined;
}

/** Resolves a resource for this node, from `file` or else from the active definition. */
export async function testedResource(
  context: CliContext,
  id: string,
  file: string | undefined,
): Promise<TestedResource> {
  const { definition, node } = file === undefined ? await inForce(context) : await fromFile(file);
  const found = probeOf(definition, id, node);
  if (found !== undefined) return found;
  const where = file ?? "the definition in force";
  const message = `${where} has no resource ${id} that an agent runs`;
  throw new CliError("UNKNOWN_RESOURCE", message, "name a single resource, not a group or a clone");
}

async function inForce(
  context: CliContext,
): Promise<{ readonly definition: Definition; readonly node: string }> {
  const [{ text }, { node }] = await withClient(context, (client) =>
    Promise.all([client.request({ method: "config-show" }), client.request({ method: "status" })]),
  );
  const { definition } = loadDefinition(text, { inForce: true });
  if (definition !== undefined) return { definition, node };
  throw new CliError("INVALID_DEFINITION", "this release cannot read the definition in force");
}

async function fromFile(
  file: string,
): Promise<{ readonly definition: Definition; readonly node: string | undefined }> {
  const { definition } = await readDefinition(file);
  if (definition !== undefined) return { definition, node: ownNode(definition, thisHost()) };
  const message = `the definition in ${file} has errors`;
  throw new CliError("INVALID_DEFINITION", message, `paceline config check ${file}`);
}

/**
 * Takes the values from the probe that a new cluster would plan, so that templates, rules and
 * defaults are applied.
 */
function probeOf(
  { policy }: Definition,
  id: string,
  node: string | undefined,
): TestedResource | undefined {
  const nodes = policy.nodes.map(({ name }) => ({
    name,
    ...JOINED,
    ...{ attributes: new Map<string, string>(), history: [] },
  }));
  const status = { quorate: true, nodes, tickets: [] };
  const here = node ?? policy.nodes[0]?.name;
  const probe = plan(policy, status, Date.now()).actions.find(
    ({ kind, operation, intervalMs, resource, node: on }) =>
      [kind, operation, intervalMs, on].join() === ["resource", "monitor", 0, here].join() &&
      resource !== undefined &&
      resourceIdOf(resource) === id,
  );
  if (probe?.agent === undefined) return undefined;
  const { agent, params = {}, meta = {} } = probe;
  const told = Object.entries(meta).map(([name, value]) => [`CRM_meta_${name}`, value] as const);
  return { id, agent, params, meta: withoutRunMeta(Object.fromEntries(told)), node };
}
