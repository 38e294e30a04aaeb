import { presentMessage, presentNodes } from "../../cib/away-nodes.ts";
import { unfencingLevels } from "../../fencing/device-use.ts";
import type { Feature } from "../../model/cluster/feature.ts";
import { isCapacityCheck } from "../../model/definition/capacity-check.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { GRACE_PERIOD } from "../../model/definition/grace-period.ts";
import { sitesOf } from "../../model/definition/node-sites.ts";
import {
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
  type ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { writtenProperty } from "../../model/definition/property-values.ts";
import { PROVIDER_ADDRESS } from "../../model/definition/provider-address.ts";
import type { ControlFailure, ControlRequest } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { wantsUnfencing } from "../../policy/unpack/unfencing-wanted.ts";
import { fail } from "../contracts/replies.ts";
import { refuseForgottenNode, refuseForgottenResources } from "../remnants/remnant-refusals.ts";
import type { RequestPorts } from "./handler-ports.ts";

const CONFLICT_HINT = "see the difference: `paceline config diff`; then apply again";
const PRESENT_HINT =
  "stop paceline there first: systemctl disable --now paceline (its resources move away); or, if it is permanently off: paceline fence confirm NODE";

const LATER_POSTGRESQL_PARAMS = [
  ...["parameters", "hba", "restore_command", "copy_command", "replication_tls"],
  ...["replication_ca_file", "max_lag", "never_confirm", "never_promote", "read_address"],
];

/** The parts of a definition that earlier releases cannot read, each with the feature that it requires. */
function laterParts({
  nodes,
  services,
  drills,
  notify,
  policy,
  checks,
  shortForms,
}: Definition): [string, Feature][] {
  const hasRequires = policy.constraints.some((each) => {
    return each.kind === "location" && each.setting === "requires";
  });
  const hasWeight = services?.some(({ quorumWeight }) => quorumWeight !== undefined) === true;
  const hasLocalServer = (services ?? []).some(({ address, servers }) =>
    servers.some((server) => server.address === address),
  );
  const hasCredentials = (services ?? []).some(({ servers }) =>
    servers.some(({ check }) => check !== undefined && "credentials" in check),
  );
  const primitives = [...policy.resources.flatMap(primitivesIn), ...policy.templates];
  const hasAgent = (type: string): boolean =>
    primitives.some(({ agent }) => agent?.provider === "paceline" && agent.type === type);
  const parts: readonly [string, Feature, boolean][] = [
    ["services", "services", services !== undefined],
    ["a service's quorum by weight", "service-weight", hasWeight],
    ["credentials of a check", "check-credentials", hasCredentials],
    ["virtual_mac", "virtual-mac", [...policy.resources, ...policy.templates].some(hasVirtualMac)],
    ["disk, memory and load checks", "capacity-checks", checks.some(isCapacityCheck)],
    ["mounted in a disk check", "mounted-check", checks.some((each) => "isMountPoint" in each)],
    ["the agent provider-address", "provider-address", hasAgent(PROVIDER_ADDRESS)],
    ["the agent probe-port", "probe-port", hasAgent("probe-port")],
    ["a postgresql resource", "postgresql", hasAgent("postgresql")],
    ["a mysql resource", "mysql", hasAgent("mysql")],
    ["sites", "sites", sitesOf(nodes).length > 0],
    ["a database's provider-address", "sites", shortForms?.includes(PROVIDER_ADDRESS) === true],
    ["the agent redis", "redis", hasAgent("redis")],
    ["the short form redis", "database-settings", shortForms?.includes("redis") === true],
    ...LATER_POSTGRESQL_PARAMS.map((name): [string, Feature, boolean] => [
      `PostgreSQL's setting ${name.replaceAll("_", "-")}`,
      "database-settings",
      hasPostgresqlParam(policy, name),
    ]),
    ["a server on its service's address", "local-servers", hasLocalServer],
    ["drills", "drill", drills !== undefined],
    ["notify", "requires", notify !== undefined],
    ["requires", "requires", hasRequires],
    ["standing-orders", "standing", writtenProperty(policy, "standing-orders") !== undefined],
    ["observe-only", "observe-only", writtenProperty(policy, "observe-only") !== undefined],
    [GRACE_PERIOD, "grace-period", writtenProperty(policy, GRACE_PERIOD) !== undefined],
  ];
  return parts.filter(([, , isThere]) => isThere).map(([part, feature]) => [part, feature]);
}

/** A primitive also gets the parameters of its template, group and clone. */
function hasPostgresqlParam({ resources, templates }: PolicyDefinition, name: string): boolean {
  const isPostgresql = ({ agent, template }: PrimitiveDefinition): boolean => {
    const used = agent ?? templates.find(({ id }) => id === template)?.agent;
    return used?.provider === "paceline" && used.type === "postgresql";
  };
  return [...resources, ...templates]
    .flatMap((outer) => {
      const servers = primitivesIn(outer).filter(isPostgresql);
      return servers.length === 0 ? [] : [outer, ...servers];
    })
    .some(({ params }) => params.some(({ values }) => values.has(name)));
}

function hasVirtualMac(resource: ResourceDefinition): boolean {
  return [resource, ...primitivesIn(resource)].some(({ params }) =>
    params.some(({ values }) => values.get("virtual_mac")),
  );
}

/** Adds a hint to a refusal by the CIB. */
export function withHint(refusal: ControlFailure): ControlFailure {
  const { code, message } = refusal;
  if (code === "VERSION_CONFLICT") return fail("CONFLICT", message, CONFLICT_HINT);
  return code === "NODE_PRESENT" ? fail(code, message, PRESENT_HINT) : refusal;
}

/**
 * Returns the reason to refuse a definition, if any. The base version is checked here only for a dry run, because
 * the local CIB may be outdated.
 */
export function refuseApply(
  ports: RequestPorts,
  definition: Definition,
  { baseVersion, dryRun }: Extract<ControlRequest, { method: "config-apply" }>,
): ControlFailure | undefined {
  const current = ports.cib().definition;
  const differs = baseVersion !== undefined && baseVersion !== current?.version;
  if (dryRun === true && current !== undefined && differs) {
    const message = `version ${current.version} by ${current.author} is in force, not ${baseVersion}`;
    return fail("CONFLICT", message, CONFLICT_HINT);
  }
  for (const [part, feature] of laterParts(definition)) {
    const older = ports.nodesWithout(feature);
    if (older.length === 0) continue;
    const message = `${older.join(", ")} can't read ${part} yet: the daemon there runs an earlier release`;
    return fail("UNSUPPORTED", message, "upgrade paceline there first");
  }
  const next = definition.nodes.map(({ name }) => name);
  const remnants = ports.remnants();
  const [before, after] = [resourcesOf(ports.definition()), resourcesOf(definition)];
  const forgotten =
    refuseForgottenNode(remnants, next) ??
    // Resources that the active definition already omits do not block the next one.
    refuseForgottenResources(remnants, (id) => before.has(id) && !after.has(id));
  if (forgotten !== undefined) return forgotten;
  const present = presentNodes(ports.cib(), next);
  if (dryRun === true && present.length > 0) {
    return fail("NODE_PRESENT", presentMessage(present), PRESENT_HINT);
  }
  if (definition.cluster !== ports.definition().cluster) {
    return fail(
      "INVALID_DEFINITION",
      `this is the cluster ${ports.definition().cluster}, the file is for ${definition.cluster}`,
      "the name of a cluster cannot be changed",
    );
  }
  return ports.refuseSettings(definition);
}

/** Probes wait for unfencing too, so one node without it holds up starts everywhere. A new node may get its device later. */
export function refuseUnfencing(
  current: Definition,
  next: Definition,
  plan: Plan | undefined,
): ControlFailure | undefined {
  const known = withoutUnfencing(current);
  const lacking = withoutUnfencing(next).filter(
    (name) => !known.includes(name) && current.nodes.some((node) => node.name === name),
  );
  const runsNothing = plan?.placements.every((each) => each.current.nodes.length === 0);
  if (lacking.length === 0 || runsNothing) return undefined;
  return fail(
    "CERTAIN_OUTAGE",
    `the definition requires unfencing, but no device provides it for ${lacking.join(", ")}: resources would stop and could not start again`,
    "give every node a device with the option `provides: unfencing` in the same change, or remove that option and `requires: unfencing`",
  );
}

/** An external fence agent may provide unfencing through its meta-data. */
function withoutUnfencing({ nodes, policy, fencing }: Definition): string[] {
  const areBuiltIn = fencing.devices.every(({ agent }) => !agent.includes("fence_"));
  if (fencing.devices.length === 0 || !areBuiltIn || !wantsUnfencing(policy)) return [];
  return nodes.flatMap(({ name, role }) =>
    role === "witness" || unfencingLevels(fencing, name).length > 0 ? [] : name,
  );
}

function resourcesOf({ policy }: Definition): ReadonlySet<string> {
  return new Set(policy.resources.flatMap(primitivesIn).map(({ id }) => id));
}
