import { OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";

/** Operations on what is active already: they concern what was started, whatever is defined by now. */
const ON_ACTIVE: ReadonlySet<string> = new Set([
  ...["stop", "demote", "promote", "migrate_to", "monitor", "notify"],
]);

/** Meta variables that speak of one run, not of the resource. */
const RUN_META =
  /^CRM_meta_(timeout|interval|name|on_node|start_delay|op_target_rc|notify_.+|migrate_.+)$/;

/** Which instance of its clone it was when it started. */
const INSTANCE_META = "CRM_meta_clone";

/** Without a word of the DC: this one is only ever given for one operation. */
const OWN_PARAMS = ["OCF_CHECK_LEVEL"];

/**
 * An operation as it has to run on a resource that was started by `started`: with the agent and the
 * parameters of the start, and the timeout, key and notification of the new request. Where nothing has
 * changed since the start it is the request itself.
 *
 * Pacemaker does this for stop alone, and keeps the agent of today (construct_op and stop_params,
 * daemons/controld/controld_execd.c). A demotion, a migration or a monitor with the new parameters
 * speaks of something that was never started, though, and fails or finds nothing.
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
      ...(isSameAgent(asked, started) ? ownOf(asked) : {}),
    },
    meta: {
      ...withoutRunMeta(started.meta),
      ...Object.fromEntries(Object.entries(asked.meta).filter(([name]) => RUN_META.test(name))),
    },
    // The engine compares it with today's definition. A recurring one is begun anew where it differs,
    // which would never end.
    digest: isOnce ? started.digest : asked.digest,
  };
}

/** An operation that a node runs by itself on what was started by `started`. */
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

/** Whether the definition has another agent or other parameters than those of the start. */
export function hasChanged(asked: OperationRequest, started: OperationRequest): boolean {
  if (!isSameAgent(asked, started)) return true;
  const left = new Set([...ownNames(asked), ...ownNames(started)]);
  const names = new Set([...Object.keys(asked.params), ...Object.keys(started.params)]);
  return [...names].some((name) => !left.has(name) && asked.params[name] !== started.params[name]);
}

export function withoutRunMeta(meta: OperationRequest["meta"]): Record<string, string> {
  return Object.fromEntries(Object.entries(meta).filter(([name]) => !RUN_META.test(name)));
}

/** Any node's instance of an anonymous clone may get any number, also while it runs. */
function sameInstance(asked: OperationRequest, started: OperationRequest): OperationRequest {
  const [now, then] = [asked.meta[INSTANCE_META], started.meta[INSTANCE_META]];
  if (now === undefined || then === undefined || now === then) return asked;
  return { ...asked, meta: { ...asked.meta, [INSTANCE_META]: then } };
}

function isSameAgent({ agent: a }: OperationRequest, { agent: b }: OperationRequest): boolean {
  return a.class === b.class && a.type === b.type && (a.provider ?? "") === (b.provider ?? "");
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
