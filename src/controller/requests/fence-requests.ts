import type { Millis } from "../../core/units.ts";
import { levelsFor } from "../../fencing/device-use.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";
import type { ControlRequest, FenceReport } from "../../model/reports/control.ts";
import { isDc } from "../contracts/node-facts.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { INTERRUPTED, interruptionText } from "../fencing/dc-handover.ts";
import type { Fencing } from "../fencing/fencing.ts";
import type { FencingAnswer, FencingRequest } from "../fencing/fencing-types.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { fencingTimeout } from "../settings/fencing-priority.ts";
import type { Confirmations } from "../takeover/confirmations.ts";

type FenceRequest = Extract<ControlRequest, { method: "fence" }>;

/** A request with the key of the resulting fencing. */
type KeyedRequest = FenceRequest & { readonly key: string };

interface FenceParts {
  readonly fencing: Fencing;
  readonly confirmations: Confirmations;
}

/** A result that is not committed within this time is reported anyway. */
const COMMIT_MS: Millis = 10_000;

/** A call that hangs can use up an attempt, before other nodes have tried the device. */
const ATTEMPTS_MAX = 4;

/** Handles an operator's fencing request on the DC. The reply is sent once the result is committed. */
export function handleFenceRequest(
  node: ThisNode,
  parts: FenceParts,
  request: FenceRequest,
  respond: Respond,
): void {
  const { fencing, confirmations } = parts;
  const { target, action } = request;
  const { definition } = node;
  if (!definition.nodes.some((each) => each.name === target)) {
    respond(fail("UNKNOWN_NODE", `there is no node ${target}`));
    return;
  }
  const key = `hand-${fencing.ids.next()}-${target}`;
  const hasWatchdogs = watchdogWait(definition) > 0;
  if (action === "confirm") {
    confirmations.handle(node, fencing, request, respond);
  } else if (definition.fencing.devices.length === 0 && !(hasWatchdogs && action === "reboot")) {
    const hint = hasWatchdogs
      ? `a watchdog can only reset its node: paceline fence reboot ${target}`
      : "define one under `fencing: devices:` in cluster.yaml";
    respond(fail("NO_FENCING", "this cluster has no fencing device", hint));
  } else if (action === "status" || action === "test") {
    probe(node, fencing, { ...request, key }, respond);
  } else {
    const run = (): void => switchPower(node, fencing, { ...request, action, key }, respond);
    const interrupt = (): void => respond(fail(INTERRUPTED, interruptionText(node)));
    fencing.handover.leaveToSuccessor(request, respond, () =>
      action === "on" ? run() : fencing.manualTurns.submit({ target, run, interrupt }),
    );
  }
}

function switchPower(
  node: ThisNode,
  fencing: Fencing,
  { key, target, action, author }: KeyedRequest & { readonly action: FenceOperation },
  respond: Respond,
): void {
  let isAnswered = false;
  let attempts = 1;
  const since = node.now;
  const incarnation = node.incarnations.get(target);
  const mayRetry = (): boolean =>
    attempts < ATTEMPTS_MAX &&
    fencing.open.of(target).length === 0 &&
    isDc(node) &&
    node.incarnations.get(target) === incarnation &&
    fencing.calls.callers.hasUntried(node, target, since);
  const answer = (said: FencingAnswer): void => {
    if (isAnswered) return;
    if (!said.ok && !said.isInterrupted && mayRetry()) {
      attempts += 1;
      fencing.requests.start(wanted);
      return;
    }
    isAnswered = true;
    respond(
      said.isInterrupted ? fail(INTERRUPTED, said.detail) : ok(reportOf(target, action, said)),
    );
  };
  const wanted: FencingRequest = {
    key,
    target,
    operation: action,
    reason: `${author} asked for it`,
    requestedBy: author,
    timeoutMs: fencingTimeout(node.definition),
    byHand: true,
    answer,
    beforeCommit: (said) => {
      const detail = `${said.detail}; not recorded yet, because that needs a DC with quorum`;
      fencing.handover.replyAt(node.now + COMMIT_MS, () => answer({ ...said, detail }));
    },
  };
  fencing.requests.start(wanted);
}

function reportOf(target: string, action: string, answer: FencingAnswer): FenceReport {
  const { device, detail, durationMs } = answer;
  const outcome = answer.confirmed ? "confirmed-by-operator" : "succeeded";
  return {
    target,
    action,
    outcome: answer.ok ? outcome : "failed",
    detail,
    durationMs,
    ...(device === undefined ? {} : { device }),
  };
}

/** Queries the devices. `status` succeeds if any device answers, `test` only if all do. */
function probe(node: ThisNode, fencing: Fencing, request: KeyedRequest, respond: Respond): void {
  const { key, target, action } = request;
  const startedAt = node.now;
  const record = fencing.checks.recorder(target);
  fencing.queries.ask({ key, target, timeoutMs: 30_000 }, (answers) => {
    if (answers.length === 0 && levelsFor(node.definition.fencing, target).flat().length > 0) {
      respond(fail(INTERRUPTED, interruptionText(node)));
      return;
    }
    record(answers);
    const good = answers.filter((answer) => answer.ok);
    const isFine = action === "test" ? good.length === answers.length : good.length > 0;
    const none = `no fencing device is configured for ${target}`;
    const said = answers.map((answer) => `${answer.device}: ${answer.detail}`).join("; ");
    const report: FenceReport = {
      target,
      action,
      outcome: answers.length > 0 && isFine ? "succeeded" : "failed",
      detail: answers.length === 0 ? none : said,
      durationMs: node.now - startedAt,
    };
    respond(ok(report));
  });
}
