import { isSameAgent } from "../model/agents/agent-name.ts";
import { OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";

/** Operations that apply to the resource as it was started, whatever the definition says now. */
const ON_ACTIVE: ReadonlySet<string> = new Set([
  ...["stop", "demote", "promote", "migrate_to", "monitor", "notify"],
]);

/** Meta variables that describe one run rather than the resource. */
const RUN_META =
  /^CRM_meta_(timeout|interval|name|on_node|start_delay|op_target_rc|emergency|notify_.+|migrate_.+)$/;

/** The clone instance number. */
const INSTANCE_META = "CRM_meta_clone";

/** The per-operation parameters if the DC lists none. */
const OWN_PARAMS = ["OCF_CHECK_LEVEL"];

/**
 * Adapts a request to an active resource. The result has the agent and parameters of `started`, and
 * the timeout, key and notification data of `asked`. If nothing has changed since the start, it is
 * `asked` itself.
 *
 * Pacemaker does this only for stop, and uses the current agent (construct_op and stop_params,
 * daemons/controld/controld_execd.c). But a demote, migration or monitor with the new parameters
 * would address something that was never started, and would fail or find nothing.
 */
export function asStarted(asked: OperationRequest, started: OperationRequest): OperationRequest {
  if (!ON_ACTIVE.has(asked.operation)) return asked;
  if (!hasChanged(asked, started)) return sameInstance(asked, started);
  const { restartDigest, forceRestart, secureParams, secureDigest, ...rest } = asked;
  const isOnce = asked.intervalMs === 0;
  return {
    ...rest,
    agent: started.agent,
    params: {
      ...withoutOwn(started),
      ...(isSameAgent(asked.agent, started.agent) ? ownOf(asked) : {}),
    },
    meta: {
      ...withoutRunMeta(started.meta),
      ...Object.fromEntries(Object.entries(asked.meta).filter(([name]) => RUN_META.test(name))),
    },
    // The engine compares the digest with the current definition. It would reschedule a recurring
    // operation with the old digest forever.
    digest: isOnce ? started.digest : asked.digest,
  };
}

/** Builds a request that the node runs on an active resource without an order from the DC. */
export function ownRequest(
  started: OperationRequest,
  operation: string,
  term: number,
): OperationRequest {
  return {
    ...started,
    key: `local:${operation}:${started.resource}`,
    term,
    operation,
    intervalMs: 0,
    startDelayMs: 0,
    meta: withoutRunMeta(started.meta),
    expectedRc: OCF.success,
  };
}

/** Whether the agent or the parameters have changed since the start. */
export function hasChanged(asked: OperationRequest, started: OperationRequest): boolean {
  if (!isSameAgent(asked.agent, started.agent)) return true;
  const left = new Set([...ownNames(asked), ...ownNames(started)]);
  const names = new Set([...Object.keys(asked.params), ...Object.keys(started.params)]);
  return [...names].some((name) => !left.has(name) && asked.params[name] !== started.params[name]);
}

export function withoutRunMeta(meta: OperationRequest["meta"]): Record<string, string> {
  return Object.fromEntries(Object.entries(meta).filter(([name]) => !RUN_META.test(name)));
}

/** Keeps the instance number of the start, since anonymous clones may be renumbered while they run. */
function sameInstance(asked: OperationRequest, started: OperationRequest): OperationRequest {
  const [now, then] = [asked.meta[INSTANCE_META], started.meta[INSTANCE_META]];
  if (now === undefined || then === undefined || now === then) return asked;
  return { ...asked, meta: { ...asked.meta, [INSTANCE_META]: then } };
}

function ownNames({ ownParams }: OperationRequest): readonly string[] {
  return ownParams ?? OWN_PARAMS;
}

function ownOf(request: OperationRequest): Record<string, string> {
  const own = new Set(ownNames(request));
  return Object.fromEntries(Object.entries(request.params).filter(([name]) => own.has(name)));
}

function withoutOwn(request: OperationRequest): Record<string, string> {
  const own = new Set(ownNames(request));
  return Object.fromEntries(Object.entries(request.params).filter(([name]) => !own.has(name)));
}
