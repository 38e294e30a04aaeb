import { presentMessage, presentNodes } from "../../cib/away-nodes.ts";
import { unfencingLevels } from "../../fencing/device-use.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import type { ControlFailure, ControlRequest } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { wantsUnfencing } from "../../policy/unpack/unfencing-wanted.ts";
import { fail } from "../contracts/replies.ts";
import { refuseForgottenNode, refuseForgottenResources } from "../remnants/remnant-refusals.ts";
import type { RequestPorts } from "./handler-ports.ts";

const CONFLICT_HINT = "see the difference: `paceline config diff`; then apply again";
const PRESENT_HINT =
  "stop paceline there first: systemctl disable --now paceline (its resources move away); or, if it is permanently off: paceline fence confirm NODE";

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
