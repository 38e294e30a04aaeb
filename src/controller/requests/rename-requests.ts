import { loadDefinition } from "../../config/load-definition.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Respond } from "../contracts/replies.ts";
import { refuseForgottenResources } from "../remnants/remnant-refusals.ts";
import { planRenames, type RenamePlan } from "../renames/rename-plan.ts";
import { refuseWhileActive } from "../renames/rename-refusals.ts";
import type { PlannedChanges, RequestPorts } from "./handler-ports.ts";

/** Calls `then` with the renames of an edit, or `respond` with a refusal. */
export function withRenames(
  requests: PlannedChanges,
  next: Definition,
  respond: Respond,
  then: (plan: RenamePlan) => void,
): void {
  const { ports } = requests;
  const plan = planRenames(ports.cib(), committedDefinition(ports), next);
  // Another resource may take over the name, so that the definition still has it.
  const refused = refuseForgottenResources(ports.remnants(), (id) => plan.renamed.has(id));
  if (refused !== undefined) respond(refused);
  else if (plan.renamed.size === 0) then(plan);
  else {
    requests.whatIf(ports.statusQuestion(), respond, (present) => {
      const refusal = refuseWhileActive(plan, ports.report(present).resources);
      if (refusal === undefined) then(plan);
      else respond(refusal);
    });
  }
}

/** Directly after a commit, the node may not have adopted the definition yet. */
function committedDefinition(ports: RequestPorts): Definition {
  const active = ports.definition();
  const text = ports.cib().definition?.text ?? active.text;
  return text === active.text
    ? active
    : (loadDefinition(text, { inForce: true }).definition ?? active);
}
