import { hasTrait } from "../../cib/attribute-traits.ts";
import { storedName } from "../../cib/carried-state.ts";
import type { AttributeRecord, CibCommand } from "../../model/cluster/cib.ts";
import type {
  AttributeAnswer,
  AttributeRequest,
  ControlFailure,
  ControlReply,
  ControlRequest,
} from "../../model/reports/control.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { recordWarnings } from "./warning-entries.ts";

/** An attribute is a word or a number; agents also keep log positions and lists of them there. */
const NAME_MAX = 255;
const VALUE_MAX = 16_384;

/** Fills in this node's name as the default, so that the request can be forwarded. */
export function withDefaultNode(self: string, request: ControlRequest): ControlRequest {
  if (request.method !== "attribute" || request.scope === "cluster") return request;
  return { ...request, node: request.node ?? self };
}

/**
 * Handles a request for this node's transient attributes, even without a DC: an agent must be able to withdraw its
 * promotion score at any time. Returns undefined if the DC must answer.
 */
export function ownAttribute(
  node: ThisNode,
  executor: OrderExecutor,
  request: AttributeRequest,
): ControlReply | undefined {
  if (request.scope !== "transient" || (request.node ?? node.self) !== node.self) return undefined;
  const refusal = refuse(request);
  if (refusal !== undefined) return refusal;
  const { name } = request;
  if (request.action !== "get") {
    const value = request.action === "set" ? request.value : undefined;
    if (value !== undefined) recordWarnings(node, executor, name, value);
    node.events.add("lrm", { kind: "set-attribute", name, value });
    return answer(request, node.self, value);
  }
  return answer(request, node.self, executor.attributes()[name]);
}

/** Handles requests for the attributes of other nodes and for those in the CIB. */
export function coordinatorAttribute(
  node: ThisNode,
  status: CollectedStatus,
  executor: OrderExecutor,
  request: AttributeRequest,
  respond: Respond,
): void {
  const target = request.scope === "cluster" ? undefined : request.node;
  const refusal = refuse(request) ?? refuseTarget(node, target, request.scope);
  if (refusal !== undefined) respond(refusal);
  else if (request.scope === "transient")
    respond(transient(node, status, executor, request, target ?? node.self));
  else if (request.action === "get")
    respond(answer(request, target, permanentValue(node, request, target)));
  else change(node, request, target, respond);
}

function refuse(request: AttributeRequest): ControlFailure | undefined {
  const { name, value = "" } = request;
  if (name === "" || name.length > NAME_MAX || /\p{Cc}/u.test(name)) {
    return fail("BAD_REQUEST", "an attribute name must have 1 to 255 printable characters");
  }
  // Records may hold passwords or their digests, and read-only clients may read attributes.
  if (hasTrait("permanent", name, "reserved"))
    return fail("BAD_REQUEST", `the name ${name} is reserved`);
  if (value.length > VALUE_MAX) return fail("BAD_REQUEST", `the value of ${name} is too long`);
  return request.action === "set" && request.value === undefined
    ? fail("BAD_REQUEST", "an attribute cannot be set without a value")
    : undefined;
}

function refuseTarget(
  node: NodeFacts,
  target: string | undefined,
  scope: AttributeRequest["scope"],
): ControlFailure | undefined {
  const { nodes } = node.definition;
  if (scope === "cluster") return undefined;
  if (target !== undefined && nodes.some((each) => each.name === target)) return undefined;
  return fail("UNKNOWN_NODE", `there is no node ${target ?? ""}`, "see `paceline status`");
}

function transient(
  node: ThisNode,
  status: CollectedStatus,
  executor: OrderExecutor,
  request: AttributeRequest,
  target: string,
): ControlReply {
  const own = ownAttribute(node, executor, { ...request, node: target });
  if (own !== undefined) return own;
  const { name, action } = request;
  const { by } = node;
  if (action === "get") {
    // A lost node loses its transient attributes (attrd_peer_remove). An agent that still found a promotion score
    // there would wait for that node instead of electing another.
    const value = status.isMember(target) ? status.get(target)?.attributes[name] : undefined;
    return answer(request, target, value);
  }
  if (by === undefined || !status.isMember(target)) {
    // The node will return without attributes, so a delete succeeds and a set fails.
    return action === "delete"
      ? answer(request, target, undefined)
      : fail("NODE_OFFLINE", `${target} is offline, so it has no transient attributes`);
  }
  const value = action === "set" ? (request.value ?? null) : null;
  const order = { kind: "set-attribute", term: by.term, name, value } as const;
  node.send(target, { t: "order", by, order });
  return answer(request, target, value ?? undefined);
}

/** A value set by an agent takes precedence over the definition. */
function permanentValue(
  node: NodeFacts,
  request: AttributeRequest,
  target: string | undefined,
): string | undefined {
  const name = storedName(node.cib, request.name);
  const set = node.cib.attributes?.find((each) => each.node === target && each.name === name);
  if (set !== undefined || target === undefined) return set?.value;
  const written = node.definition.policy.nodes.find((each) => each.name === target);
  return written?.attributes.find((block) => block.values.has(name))?.values.get(name);
}

function change(
  node: ThisNode,
  request: AttributeRequest,
  target: string | undefined,
  respond: Respond,
): void {
  if (!isDc(node)) {
    respond(fail("NOT_QUORATE", "this partition has no quorum: nothing was changed"));
    return;
  }
  const name = storedName(node.cib, request.name);
  const record: Omit<AttributeRecord, "value"> =
    target === undefined ? { name } : { node: target, name };
  const value = request.action === "set" ? request.value : undefined;
  const current = node.cib.attributes?.find((each) => each.node === target && each.name === name);
  // A DC that has just been cut off may have an outdated value, so a quorum must confirm it.
  const command: CibCommand =
    current?.value === value
      ? { kind: "nothing" }
      : { kind: "set-attribute", ...record, ...(value === undefined ? {} : { value }) };
  node.events.propose(command, (result) => {
    respond(result.ok ? answer(request, target, value) : fail(result.code, result.message));
  });
}

function answer(
  request: AttributeRequest,
  target: string | undefined,
  value: string | undefined,
): ControlReply {
  const { name } = request;
  const result: AttributeAnswer = { name, node: target ?? null, value: value ?? null };
  return ok(result);
}
