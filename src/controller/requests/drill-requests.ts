import { staysOff } from "../../fencing/device-use.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { DrillRequest } from "../../model/definition/drill-result.ts";
import type { ControlFailure } from "../../model/reports/control.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { fail, notQuorate, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { fencingOperation } from "../settings/fencing-priority.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

type CutOffRequest = Extract<DrillRequest, { action: "cut-off" }>;

/** Handles a drill request on the DC: isolates a node, or records the result of a drill. */
export function handleDrillRequest(
  node: ThisNode,
  status: CollectedStatus,
  request: DrillRequest,
  respond: Respond,
): void {
  if (request.action === "record") {
    const { result, detail, author } = request;
    if (result === undefined) respond(fail("BAD_REQUEST", "drill: result is missing"));
    else {
      node.incidents.drilled(result, detail ?? "", author, node.wall());
      respond(ok({}));
    }
    return;
  }
  const refusal = refuseCutOff(node, status, request);
  if (refusal !== undefined || request.dryRun === true) respond(refusal ?? ok({}));
  else {
    cutOff(node, request);
    respond(ok({}));
  }
}

function cutOff(node: ThisNode, { node: target, forMs, author }: CutOffRequest): void {
  const { by } = node;
  if (by === undefined) return;
  const fact = { code: "DRILL_CUT_OFF", node: target, forMs, author } as const;
  // If the target is this node, the others learn of the drill only after it has ended.
  node.incidents.witnessed(fact, node.wall(), { node: target });
  const key = `cut-off-${node.self}-${node.incarnation}-${node.now}`;
  node.send(target, { t: "order", by, order: { kind: "cut-off", key, term: by.term, forMs } });
}

/** Refuses a drill that would affect more than its target, regardless of the CLI's own checks. */
function refuseCutOff(
  node: NodeFacts,
  status: CollectedStatus,
  request: CutOffRequest,
): ControlFailure | undefined {
  const { by } = node;
  const { node: target, forMs, mayFence } = request;
  if (target === undefined || !(forMs > 0)) {
    return fail("BAD_REQUEST", "drill: a node and a duration are required");
  }
  if (by?.acting !== false) return notQuorate();
  const known = status.isMember(target) ? status.get(target) : undefined;
  if (known === undefined) {
    return fail("NODE_OFFLINE", `${target} is not online, so it cannot be cut off`);
  }
  const { choices, quorum } = node.definition;
  if (!choices.fencingEnabled) return undefined;
  if (quorum.twoNode) {
    const message = `in a cluster of two nodes, ${target} and the other node would fence each other`;
    return fail("FENCES_BOTH", message, `test only the fencing: paceline fence reboot ${target}`);
  }
  if (isLeftOff(node.definition, target)) {
    const message = `fencing would leave ${target} off, so the drill could not be undone`;
    return fail("NOT_REVERSIBLE", message, "drill without --hard, or configure fencing to reboot");
  }
  if (mayFence === true) return undefined;
  const message = `the other nodes would fence ${target}`;
  return fail("WOULD_FENCE", message, "to include the fencing in the drill: --fence");
}

function isLeftOff(definition: Definition, target: string): boolean {
  const devices = definition.fencing.devices.filter(
    ({ targets }) => targets.length === 0 || targets.includes(target),
  );
  if (devices.length === 0) return false;
  return devices.some(staysOff) || fencingOperation(definition) === "off";
}
